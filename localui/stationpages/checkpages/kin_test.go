package checkpages_test

import (
	"net/url"
	"slices"
	"strings"
	"testing"

	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/localui/stationpages/pagetest"
)

// unlinked opens a household as an import of a list without name columns leaves it: a
// widowed head, the given number of sons with their wives, and one grandson. It returns the
// household's id and then the members' in that order.
func unlinked(w *pagetest.Station, couples int) []population.ID {
	w.T.Helper()
	person := func(name string, rel population.Code, sex population.Sex, year int, marital population.Code) population.Member {
		return population.Member{Relation: rel, Facts: population.Facts{Name: name, Sex: sex, Born: pagetest.Day(year, 2, 3), Ethnicity: 1, Marital: marital, Residence: 1}}
	}
	e := population.HouseholdOpened{Type: population.KindFamily, Number: population.HouseholdNumber{Number: 5}, Date: pagetest.Day(2027, 1, 1)}
	w.View(func(v *register.View) { e.Area = v.AreaByNumber(1) })
	e.Members = slices.Concat(
		[]population.Member{person("Tô Văn Nam", population.RelHead, population.Male, 1960, population.Widowed)},
		[]population.Member{
			person("Tô Văn Oai", population.RelChild, population.Male, 1988, population.Married),
			person("Tô Văn Quý", population.RelChild, population.Male, 1989, population.Married),
		}[:couples],
		[]population.Member{
			person("Cao Thị Phúc", population.RelInLaw, population.Female, 1991, population.Married),
			person("Đỗ Thị Sen", population.RelInLaw, population.Female, 1991, population.Married),
		}[:couples],
		[]population.Member{person("Tô Gia Huy", population.RelGrandchild, population.Male, 2016, population.NeverMarried)},
	)
	return w.MustRecord(2, e).IDs
}

// answerKin presses a button of the first question on a page of relations.
func answerKin(b *pagetest.Browser, path, field string, who population.ID, with string) pagetest.Response {
	b.Station.T.Helper()
	hidden := b.Get(path).HiddenFields()
	form := url.Values{"key": {hidden.Get("key")}, "ai": {who.String()}, "hoi": {field}, "la": {with}}
	return b.Post("/quan-he", form).MustContain("Đã lưu")
}

func TestInferredLinksAreMarkedAndCorrected(t *testing.T) {
	w := pagetest.New(t).WithUsers()
	ids := unlinked(w, 1)
	wife, boy := ids[3], ids[4]
	b := w.Login("nam")
	b.Get("/nguoi/"+wife.String()).MustContain("Tô Văn Oai", "Tô Gia Huy", "máy suy ra")
	b.Get("/quan-he").MustContain("Không còn quan hệ nào")

	answerKin(b, "/quan-he?nguoi="+boy.String(), "me", boy, "khong")
	w.View(func(v *register.View) {
		if children := v.Children(wife); len(children) != 0 {
			t.Errorf("after the correction she still has the children %v", children)
		}
	})
	answerKin(b, "/quan-he?nguoi="+boy.String(), "me", boy, wife.String())
	if page := b.Get("/nguoi/" + boy.String()).MustContain("Cao Thị Phúc"); strings.Contains(page.Body, "máy suy ra") {
		t.Error("a confirmed link is still marked as inferred")
	}
}

func TestLinksOutliveMovesAndHeads(t *testing.T) {
	w := pagetest.New(t).WithUsers()
	ids := unlinked(w, 1)
	husband, wife, boy := ids[2], ids[3], ids[4]
	other := w.AddFamily()
	w.MustRecord(2, population.MoveInside{From: ids[0], Into: other[0], Persons: []population.MemberRelation{{Person: boy, Relation: population.RelOther}}, Date: pagetest.Day(2027, 2, 1)})
	w.MustRecord(2, population.Departure{Household: ids[0], Persons: []population.ID{husband}, To: "Pleiku", Date: pagetest.Day(2027, 2, 2)})
	w.View(func(v *register.View) {
		if got := v.Children(wife); !slices.Equal(got, []population.ID{boy}) || v.SpouseOf(v.Person(wife)) != husband {
			t.Errorf("children %v, husband %v", got, v.SpouseOf(v.Person(wife)))
		}
	})
}

func TestDeathOrDivorceEndsAnInferredMarriage(t *testing.T) {
	for status, entry := range map[population.Code]func(population.ID) population.Entry{
		population.Widowed: func(id population.ID) population.Entry {
			return population.Death{Person: id, Date: pagetest.Day(2027, 2, 5)}
		},
		population.Divorced: func(id population.ID) population.Entry {
			return population.Divorce{A: id, Date: pagetest.Day(2027, 2, 5)}
		},
	} {
		w := pagetest.New(t).WithUsers()
		ids := unlinked(w, 1)
		wife := ids[3]
		w.MustRecord(2, entry(ids[2])) // as a script or an earlier release writes it: nothing about her
		w.View(func(v *register.View) {
			january := population.MonthPeriod(2027, 1)
			if before, after := v.MaritalStatusIn(v.Person(wife), january), v.MaritalStatusIn(v.Person(wife), january+1); before != population.Married || after != status {
				t.Errorf("her status is %d in January and %d in February, want married and %d", before, after, status)
			}
		})
		b := w.Login("nam")
		b.Get("/quan-he").MustContain("Cao Thị Phúc", "Tô Văn Oai")
		answerKin(b, "/quan-he", "hon-nhan", wife, "ghi").MustContain("Không còn quan hệ nào")
	}
}

func TestUncertainLinksAreListed(t *testing.T) {
	w := pagetest.New(t).WithUsers()
	ids := unlinked(w, 2)
	oai, quy, phuc, sen, boy := ids[2], ids[3], ids[4], ids[5], ids[6]
	b := w.Login("nam")
	b.Get("/quan-he").MustContain("3 quan hệ chưa rõ", "Mẹ đẻ của người này là ai?")
	w.View(func(v *register.View) {
		if len(v.Children(phuc)) != 0 || !slices.Equal(v.DoubtfulChildren(phuc), []population.ID{boy}) {
			t.Errorf("children %v, doubtful %v", v.Children(phuc), v.DoubtfulChildren(phuc))
		}
	})
	seq := w.MustRecord(2, population.Death{Person: oai, Date: pagetest.Day(2027, 2, 5)}).Seqs[0]
	b.Get("/da-luu/"+population.ID(seq).String()).MustContain("Cao Thị Phúc", "Đỗ Thị Sen")

	// One answer settles the other couple too.
	answerKin(b, "/quan-he", "vo-chong", sen, quy.String()).MustContain("Tô Văn Oai đã chết")
}

func TestChildIsNotOfferedAsSpouse(t *testing.T) {
	w := pagetest.New(t).WithUsers()
	ids := w.OpenHousehold(5,
		pagetest.Member("Cao Thị Phúc", population.RelHead, population.Female, pagetest.Day(1994, 2, 3)),
		pagetest.Member("Tô Văn Oai", population.RelOther, population.Male, pagetest.Day(1990, 2, 3)),
		pagetest.Member("Tô Gia Huy", population.RelOther, population.Male, pagetest.Day(2020, 2, 3)))
	if page := w.Login("nam").Get("/quan-he?nguoi=" + ids[1].String()).MustContain("Tô Văn Oai"); strings.Contains(page.Body, "Tô Gia Huy") {
		t.Error("a child is offered as her husband")
	}
}

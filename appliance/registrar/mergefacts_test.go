package registrar_test

import (
	"context"
	"testing"

	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/appliance/register/timeline"
	"tramxa/appliance/registrar"
	"tramxa/appliance/synthetic/appliancetest"
)

// The canonical record must gain the duplicate's facts and relatives, and an unmerge or
// annulment must restore the previous state.
func TestMergeCopiesMissingFacts(t *testing.T) {
	ctx := context.Background()
	s := newStation(t).withOfficer()
	f := s.MustRecord(2, family(population.NewID(mint, 1), 1))
	member := func(rel population.Code, facts population.Facts) population.Member {
		return population.Member{Relation: rel, Facts: facts}
	}
	vague := s.MustRecord(2, population.PersonRegistered{Household: f.IDs[0], Date: day(2026, 1, 1), Member: member(population.RelOther,
		population.Facts{Name: "Lê Thị Hoa", Sex: population.Female, Born: population.Date{Year: 1990}, Education: 3})}).IDs[0]
	second := s.MustRecord(2, population.HouseholdOpened{Type: population.KindFamily, Area: population.NewID(mint, 1), Number: population.HouseholdNumber{Number: 9}, Date: day(2026, 1, 1),
		Members: []population.Member{
			member(population.RelHead, population.Facts{Name: "Lê Văn Tư", Sex: population.Male, Born: day(1960, 1, 1)}),
			member(population.RelChild, population.Facts{Name: "Lê Thị Hoa", Sex: population.Female, Born: day(1990, 4, 9), Number: "064190012345", Education: 4}),
		}}).IDs
	known := second[2]
	s.MustRecord(2, population.InformationChanged{Person: known, Changed: []population.Field{population.FieldFather}, To: population.Facts{Father: second[1]}, Date: day(2026, 1, 2)})
	child := s.MustRecord(2, population.PersonRegistered{Household: second[0], Date: day(2026, 1, 1), Member: member(population.RelOther,
		population.Facts{Name: "Phạm Văn Út", Sex: population.Male, Born: day(2015, 4, 9), Mother: known})}).IDs[0]

	all := append(append([]population.ID{vague, child}, f.IDs...), second...)
	before := s.state(all...)
	for i, back := range []func(key registrar.Key, seq uint64) (registrar.Result, error){
		func(key registrar.Key, _ uint64) (registrar.Result, error) {
			return s.Unmerge(ctx, 2, key, vague, known, "")
		},
		func(key registrar.Key, seq uint64) (registrar.Result, error) {
			return s.AnnulAct(ctx, 2, key, seq, "nhầm")
		},
	} {
		var a registrar.Result
		var err error
		for range 2 { // sent twice, it is one command
			if a, err = s.Merge(ctx, 2, registrar.Key{Device: 3, Seq: uint64(2*i + 1)}, vague, known, ""); err != nil || a.Status != registrar.StatusRecorded {
				t.Fatalf("%+v %v", a, err)
			}
		}
		p := s.person(vague)
		if p.Born != day(1990, 4, 9) || p.Number != "064190012345" || p.Father != second[1] {
			t.Errorf("what the other record knew is lost: %+v", p.Facts)
		}
		if p.Education != 3 {
			t.Errorf("what it knew itself was changed to %d", p.Education)
		}
		if c := s.person(child); c.Mother != vague {
			t.Errorf("the child's mother is %v", c.Mother)
		}
		for range 2 {
			if a, err := back(registrar.Key{Device: 3, Seq: uint64(2*i + 2)}, a.Seqs[0]); err != nil || a.Status != registrar.StatusRecorded {
				t.Fatalf("%+v %v", a, err)
			}
		}
		if after := s.state(all...); !same(before, after) {
			t.Errorf("before %+v\nafter  %+v", before, after)
		}
	}
}

// A merge must keep the contraceptive method and the pregnancy, and an unmerge must separate
// them again.
func TestMergeKeepsContraception(t *testing.T) {
	defer register.SetLevelsForTest(2, func(k population.Kind) uint8 { return uint8(k.Level()) })()
	ctx := context.Background()
	s := newStation(t).withOfficer()
	if err := s.store.RaiseLevel(2); err != nil {
		t.Fatal(err)
	}
	a, b := s.MustRecord(2, family(population.NewID(mint, 1), 1)), s.MustRecord(2, family(population.NewID(mint, 1), 2))
	stays, goes := a.IDs[2], b.IDs[2]
	record := func(es ...population.Entry) {
		t.Helper()
		got := s.Submit(2, registrar.Command{Entries: es, ConfirmAll: "đã hỏi"})
		if got.Status != registrar.StatusRecorded {
			t.Fatalf("%+v", got.Findings)
		}
	}
	record(population.ContraceptionStarted{Person: goes, Date: day(2026, 1, 5), Method: 1, How: 1, Place: 1})
	record(population.PregnancyNoticed{Person: goes, Date: day(2026, 3, 1), Due: day(2026, 10, 1), Order: 2})
	for range 2 { // sent twice, it is one command
		if a, err := s.Merge(ctx, 2, registrar.Key{Device: 3, Seq: 1}, stays, goes, ""); err != nil || a.Status != registrar.StatusRecorded {
			t.Fatalf("%+v %v", a, err)
		}
	}
	s.View(func(v *register.View) {
		h := timeline.ForPerson(v, stays)
		if len(h.Spells) != 1 || h.MethodOn(day(2026, 2, 1)) == nil || h.Spells[0].From != day(2026, 1, 5) ||
			h.OpenPregnancy() == nil || h.OpenPregnancy().Due != day(2026, 10, 1) {
			t.Errorf("the record that stays has %+v", h)
		}
	})
	if a, err := s.Unmerge(ctx, 2, registrar.Key{Device: 3, Seq: 2}, stays, goes, ""); err != nil || a.Status != registrar.StatusRecorded {
		t.Fatalf("%+v %v", a, err)
	}
	s.View(func(v *register.View) {
		if h := timeline.ForPerson(v, stays); len(h.Spells) > 0 || h.OpenPregnancy() != nil {
			t.Errorf("parted, it still has %+v", h)
		}
		if h := v.Health(goes); h == nil || h.Method() == nil || h.Pregnancy() == nil {
			t.Errorf("parted, the other has %+v", h)
		}
	})
}

// A merge must keep an inferred mother, whether the child or the mother is the duplicate, and even on the
// day of the lists. An unmerge must restore the previous state.
func TestMergeKeepsInferredMother(t *testing.T) {
	const m, f = population.Male, population.Female
	p := appliancetest.Member
	for _, on := range []population.Date{day(2026, 1, 1), day(2026, 1, 20)} {
		s := newStation(t).withOfficer()
		open := func(number uint32, members ...population.Member) []population.ID {
			return s.MustConfirm(2, "đã hỏi", population.HouseholdOpened{Type: population.KindFamily, Area: area1,
				Number: population.HouseholdNumber{Number: number}, Date: day(2026, 1, 1), Members: members}).IDs[1:]
		}
		parents := open(1, p("Lê Văn Sơn", population.RelHead, m, day(1970, 3, 2), population.Married), p("Hồ Thị Bình", population.RelSpouse, f, day(1973, 8, 13), population.Married),
			p("Lê Thị Mai", population.RelChild, f, day(2000, 6, 5), population.NeverMarried), p("Lê Văn Út", population.RelChild, m, day(2003, 6, 5), population.NeverMarried))
		couple := open(2, p("Vũ Văn Bảo", population.RelHead, m, day(1998, 2, 14), population.Married), p("Lê Thị Mai", population.RelSpouse, f, day(2000, 6, 5), population.Married))
		lodger := open(3, p("Tạ Văn Minh", population.RelHead, m, day(1990, 2, 14), population.NeverMarried), p("Hồ Thị Bình", population.RelOther, f, day(1973, 8, 13), population.Married))[1]
		mother, bride := parents[1], couple[1]
		check := func(when string, mother population.ID, want int) {
			t.Helper()
			s.View(func(v *register.View) {
				if got := timeline.LivingChildren(v, mother).Total; got != want {
					t.Errorf("merged on %v, %s: got %d living children, want %d", on, when, got, want)
				}
			})
		}
		record := func(e population.Entry) {
			t.Helper()
			if a := s.act(e); a.Status != registrar.StatusRecorded {
				t.Fatalf("%v: got %+v, want it recorded", e.Kind(), a.Findings)
			}
		}
		all := append(append([]population.ID{lodger}, parents...), couple...)
		before := s.state(all...)
		for _, pair := range [][3]population.ID{{bride, parents[2], mother}, {lodger, mother, lodger}} {
			record(population.SamePerson{Canonical: pair[0], Other: pair[1], Date: on})
			check("after the merge", pair[2], 2)
			if got := s.person(bride).Mother; pair[0] == bride && got != mother {
				t.Errorf("merged on %v: got the mother %v, want %v", on, got, mother)
			}
			record(population.SamePersonUndone{Canonical: pair[0], Other: pair[1], Date: on})
			if after := s.state(all...); !same(before, after) {
				t.Errorf("after the unmerge: got %+v, want %+v", after, before)
			}
		}
		record(population.SamePerson{Canonical: bride, Other: parents[2], Date: on})
		record(population.Death{Person: bride, Date: day(2026, 2, 1)})
		check("after her death", mother, 1)
	}
}

package slipentry_test

import (
	"fmt"
	"strings"
	"testing"

	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/appliance/synthetic/appliancetest"
)

func TestNameNeedsEvidence(t *testing.T) {
	o := newOffice(t)
	woman := func(name string, relation population.Code, year int) population.Member {
		return appliancetest.Member(name, relation, population.Female, day(year, 3, 8), population.NeverMarried)
	}
	open := func(number uint32, members ...population.Member) []population.ID {
		return o.MustConfirm(2, "đã hỏi", population.HouseholdOpened{Type: population.KindFamily, Area: o.key.Area,
			Number: population.HouseholdNumber{Number: number}, Date: day(2026, 1, 1), Members: members}).IDs
	}
	groom := appliancetest.Member("Lê Văn Em", population.RelHead, population.Male, day(1998, 3, 8), population.NeverMarried)
	home := open(20, groom, woman("Lê Thị Hoa", population.RelSibling, 2001), woman("Võ Thị Sen", population.RelOther, 2000))
	bride := o.MustConfirm(2, "đã hỏi", population.Arrival{Household: home[0], Member: woman("Sầm Thị Dịu", population.RelOther, 2002), Date: day(2026, 12, 18)}).IDs[0]
	open(21, woman("Sầm Thị Dịu", population.RelHead, 1999))
	lans := open(22, woman("Nguyễn Thị Lan", population.RelHead, 1975), woman("Nguyễn Thị Lan", population.RelOther, 2000),
		woman("Phạm Thị Mai Anh", population.RelOther, 2003), woman("Phạm Thị Mai", population.RelOther, 1999))

	const wedding, birth = "ho=20|nguoi=1|what=ket-hon|date=18|value=", "ho=22|child.name=Gái|child.sex=female|child.born=5|nguoi="
	const question = "value: p0.ask_spouse"
	link := func(field string, id population.ID) string { return fmt.Sprintf("%q:%q", field, id) }
	for _, c := range []struct {
		name  string
		table int
		typed string
		want  string
	}{
		{"a lodger", 6, wedding + "Võ Thị Sen", link("b", home[3])},
		{"his sister's name", 6, wedding + "Lê Thị Hoa", question},
		{"the only one of another household", 6, wedding + "Nguyễn Thị Chi", question},
		{"the arrival, not her namesake", 6, wedding + "Sầm Thị Dịu", link("b", bride)},
		{"nobody's name", 6, wedding + "Cao Thị Liên", `"other_name":"Cao Thị Liên"`},
		{"from elsewhere, with a namesake here", 6, wedding + "Nguyễn Thị Chi|spouse_elsewhere=1", `"other_name":"Nguyễn Thị Chi"`},
		{"from elsewhere, and has arrived", 6, wedding + "Sầm Thị Dịu|spouse_elsewhere=1", link("b", bride)},
		{"from elsewhere, but a lodger has the name", 6, wedding + "Võ Thị Sen|spouse_elsewhere=1", question},
		{"two mothers of one name", 1, birth + "Nguyễn Thị Lan", "nguoi: p0.no_single"},
		{"a whole name that is part of another", 1, birth + "Phạm Thị Mai", link("mother", lans[4])},
		{"a mother of another household's name", 1, birth + "Võ Thị Sen", `"mother_name":"Võ Thị Sen"`},
	} {
		if got := said(o, row("a", c.table, c.typed)); !strings.Contains(got, c.want) {
			t.Errorf("%s: got %s, want %s", c.name, got, c.want)
		}
	}
}

func TestEveryNamesakeIsOffered(t *testing.T) {
	o := newOffice(t)
	const namesakes = 12
	for i := range namesakes {
		lan := appliancetest.Member("Nguyễn Thị Lan", population.RelHead, population.Female, day(1990+i, 3, 8), population.NeverMarried)
		o.MustConfirm(2, "đã hỏi", population.HouseholdOpened{Type: population.KindFamily, Area: o.key.Area,
			Number: population.HouseholdNumber{Number: uint32(20 + i)}, Date: day(2026, 1, 1), Members: []population.Member{lan}})
	}

	faults := o.read(row("a", 6, "ho=13|nguoi=1|what=ket-hon|date=18|value=Nguyễn Thị Lan")).Faults
	if len(faults) != 1 || len(faults[0].Choices) != namesakes {
		t.Errorf("got the faults %+v, want one question with %d choices", faults, namesakes)
	}
}

func TestCorrectionSaysThatTheChosenGroomIsANamesake(t *testing.T) {
	const wedding = "ho=12|nguoi=3|what=ket-hon|date=18|value=Siu Blin"
	o := newOffice(t)
	resident := o.read(row("a", 6, wedding)).Faults[0].Choices[0]
	wantStatus := func(step string, want population.Code) {
		t.Helper()
		o.View(func(v *register.View) {
			if got := v.Person(resident).Marital; got != want {
				t.Errorf("after the %s: got the resident's marital status %d, want %d", step, got, want)
			}
		})
	}

	o.approveRow(row("a", 6, wedding+"|spouse="+resident.String()))
	wantStatus("approval", population.Married)

	o.correctRow(row("a", 6, wedding+"|spouse_elsewhere=1"))
	wantStatus("correction", population.NeverMarried)
}

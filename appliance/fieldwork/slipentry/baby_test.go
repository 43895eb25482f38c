package slipentry_test

import (
	"testing"

	"tramxa/appliance/fieldwork/slip"
	"tramxa/appliance/fieldwork/slipentry"
	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/appliance/synthetic/appliancetest"
)

func TestCorrectingABirthThatReplacedAnArrival(t *testing.T) {
	const birth = "ho=12|nguoi=2|child.name=Trai|child.sex=male|child.born="
	o, ctx := newOffice(t), t.Context()
	do := func(_ slip.Slip, err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	home := o.read(row("a", 1, birth+"5")).Household.ID
	boy := appliancetest.Member("Nguyễn Văn Dũng", population.RelChild, population.Male, day(2026, 12, 5), 0)
	baby := o.MustRecord(2, population.Arrival{Household: home, Member: boy, Date: day(2026, 12, 9)}).IDs[0]
	check := func(step string, cause population.StayCause, born int) {
		t.Helper()
		o.View(func(v *register.View) {
			p, n := v.Person(baby), len(v.Members(home))
			if p.Stays[0].In != cause || p.Name != boy.Name || p.Born != day(2026, 12, born) || n != 4 {
				t.Errorf("after %s: got %+v among %d members, want %s, born on day %d, entered by %v, among 4", step, p, n, boy.Name, born, cause)
			}
		})
	}
	do(o.desk.Slips.Put(o.key, 2, row("a", 1, birth+"5")))
	do(o.desk.Slips.SetState(o.key, 2, slip.HandedIn, ""))
	do(o.desk.Approve(ctx, 2, o.key, ""))
	check("the approval", population.CauseBirth, 5)
	c := slipentry.Correction{Row: row("a", 1, birth+"6"), Month: o.key.Month, N: 1, Reason: "nhầm"}
	do(o.desk.Correct(ctx, 2, o.key, c))
	check("the correction", population.CauseBirth, 6)
	c.N, c.Remove = 2, true
	do(o.desk.Correct(ctx, 2, o.key, c))
	check("the removal", population.CauseArrival, 5)
}

func TestCorrectingABirthKeepsTheBabysResidence(t *testing.T) {
	const birth = "ho=12|nguoi=2|child.name=Trai|child.sex=male|child.born="
	// The mother is a temporary resident. Releases up to 0.7.0 stored no residence, and the officer may give another.
	for _, recorded := range []population.Code{0, population.ResPresent} {
		o := newOffice(t)
		home := o.read(row("a", 1, birth+"5")).Household.ID
		mother := o.member(home, 2)
		o.MustConfirm(2, "đã hỏi", population.InformationChanged{Person: mother, Changed: []population.Field{population.FieldResidence},
			To: population.Facts{Residence: population.ResTemporary}, Date: day(2026, 11, 1)})
		o.approveRow(row("a", 1, birth+"5"))

		baby := o.member(home, 4)
		var first population.LiveEntry
		o.View(func(v *register.View) {
			first = v.LiveEntries(population.Ref{Type: population.TypePerson, ID: baby})[0]
		})
		e := first.Entry.(population.Birth)
		e.Child.Residence = recorded
		o.MustConfirm(2, "đã hỏi", population.Amendment{Target: first.Seq, By: e})

		o.correctRow(row("a", 1, birth+"6"))
		o.View(func(v *register.View) {
			if p := v.Person(baby); p.Born != day(2026, 12, 6) || p.Residence != recorded {
				t.Errorf("got the birth on %s with the residence %d, want day 6 and %d", p.Born, p.Residence, recorded)
			}
		})
	}
}

// member returns the nth member of a household, starting at 1.
func (o *office) member(home population.ID, n int) (id population.ID) {
	o.View(func(v *register.View) { id = v.Members(home)[n-1] })
	return id
}

// approveRow records a slip whose only row is r.
func (o *office) approveRow(r slip.Row) {
	o.T.Helper()
	if _, err := o.desk.Slips.Put(o.key, 2, r); err != nil {
		o.T.Fatal(err)
	}
	if _, err := o.desk.Slips.SetState(o.key, 2, slip.HandedIn, ""); err != nil {
		o.T.Fatal(err)
	}
	if _, err := o.desk.Approve(o.T.Context(), 2, o.key, "đã hỏi"); err != nil {
		o.T.Fatal(err)
	}
}

// correctRow accepts a phone's new version of an approved row.
func (o *office) correctRow(r slip.Row) {
	o.T.Helper()
	c := slipentry.Correction{Row: r, Month: o.key.Month, N: 1, Reason: "nhầm"}
	if _, err := o.desk.Correct(o.T.Context(), 2, o.key, c); err != nil {
		o.T.Fatal(err)
	}
}

package rowmatch_test

import (
	"testing"

	"tramxa/appliance/exchange/rowmatch"
	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/appliance/synthetic"
	"tramxa/appliance/synthetic/appliancetest"
)

func TestNamesakesAfterAMerger(t *testing.T) {
	b := newBook(t, synthetic.New(synthetic.Options{Seed: 1, Persons: 50}))
	const name, hamlet = "Tạ Thị Hoa", "Thôn Tân Lập"
	born, day := population.Date{Year: 1955}, population.Date{Year: 2026, Month: 1, Day: 1}
	add := func(number uint32) (area, home, person population.ID) {
		area = b.MustConfirm(2, "thử", population.AreaDefined{Number: number, Unit: 23764, Hamlet: hamlet, Date: day}).IDs[0]
		ids := b.MustConfirm(2, "thử", population.HouseholdOpened{Type: population.KindFamily, Area: area, Number: population.HouseholdNumber{Number: 7}, Date: day,
			Members: []population.Member{appliancetest.Member(name, population.RelHead, population.Female, born, population.Widowed)}}).IDs
		return area, ids[0], ids[1]
	}
	check := func(area, house uint32, want population.ID) {
		t.Helper()
		row := rowmatch.Row{Name: name, Born: born, Hamlet: hamlet, Area: area, House: population.HouseholdNumber{Number: house}}
		b.View(func(v *register.View) {
			got := must(rowmatch.Match(t.Context(), v, 1, func(int) rowmatch.Row { return row }, rowmatch.Options{}))[0]
			if got.Person != want || want == 0 && got.Verdict != rowmatch.Ambiguous {
				t.Errorf("%d-%d: got %+v, want person %v, or a question if that is 0", area, house, got, want)
			}
		})
	}
	target, _, stayed := add(90)
	closed, home, moved := add(91)
	today := b.App.Status().Today
	b.MustConfirm(2, "thử", population.HouseholdChanged{Household: home, Area: target, Number: population.HouseholdNumber{Number: 8}, Date: today},
		population.AreaDefined{ID: closed, Number: 91, Unit: 23764, Hamlet: hamlet, Closed: true, Date: today})
	check(91, 7, moved)
	check(90, 8, moved)
	check(90, 7, stayed)
	check(0, 7, 0)
	add(91)
	check(91, 7, 0)
}

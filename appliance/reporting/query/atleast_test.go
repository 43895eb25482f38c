package query_test

import (
	"testing"

	"tramxa/appliance/population"
)

// The book has one new user, but no methods from before it opened. The other wife may well use one.
func TestUnaskedWivesAreUndecided(t *testing.T) {
	area := population.AreaDefined{ID: population.NewID(1, 1), Number: 1, Unit: 23764, Hamlet: "Làng Kép", Date: day("2026-01-01")}
	home := population.HouseholdOpened{ID: population.NewID(1, 2), Type: population.KindFamily, Area: area.ID, Number: population.HouseholdNumber{Number: 1}, Date: area.Date,
		Period: month("2026-01")}
	for n := range uint32(6) {
		woman := population.Facts{Name: "Lê Thị An", Sex: population.Female, Born: day("1999-01-01"), Residence: 1}
		if n < 2 {
			woman.Marital = population.Married
		}
		home.Members = append(home.Members, population.Member{ID: population.NewID(1, 3+n), Relation: population.RelChild, Facts: woman})
	}
	coil := population.ContraceptionStarted{Person: home.Members[0].ID, Date: day("2026-06-10"), Period: month("2026-06"), Method: 1, How: 1}
	src := stationOf(newRegister(t, []population.Entry{area, home, coil}), day("2026-08-10"))
	for question, want := range map[string][2]int{"marital=2": {2, 4}, "marital=2&method=none": {0, 5}, "marital=2&method=1": {1, 5}} {
		if got := ask(t, src, question); int(got.Total) != want[0] || got.Undecided != want[1] {
			t.Errorf("%s: got %q, want %d counted and %d undecided", question, got.Answer.En, want[0], want[1])
		}
	}
}

package query_test

import (
	"strings"
	"testing"

	"tramxa/appliance/population"
	"tramxa/appliance/reporting/query"
)

func TestUsualResidentsAreThoseOfReports(t *testing.T) {
	opened := day("2026-10-03")
	home := population.HouseholdOpened{ID: population.NewID(1, 2), Type: population.KindCollective, Area: population.NewID(1, 1),
		Number: population.HouseholdNumber{Number: 1}, Date: opened, Period: month("2026-10")}
	residences := []population.Code{0, population.ResPresent, population.ResAway, population.ResLongTerm, population.ResVisitor, population.ResTemporary}
	for i, residence := range residences {
		home.Members = append(home.Members, population.Member{ID: population.NewID(1, uint32(10+i)), Relation: population.RelChild,
			Facts: population.Facts{Name: "Lê An", Sex: population.Male, Born: day("2026-06-01"), Residence: residence}})
	}
	area := population.AreaDefined{ID: home.Area, Number: 1, Unit: 23764, Hamlet: "Thôn 3", Date: opened}

	// In December, the last child's stay is found to be a long one, so it counts from October.
	longStay := population.InformationChanged{Person: home.Members[5].ID, Changed: []population.Field{population.FieldResidence},
		To: population.Facts{Residence: population.ResLongTerm}, Date: day("2026-12-05"), Period: month("2026-12")}
	today := day("2027-01-04")
	src := stationOf(newRegister(t, []population.Entry{area, home, longStay}), today)

	check(t, src, map[string]string{
		"residence=usual&age-years=0":  "5",
		"residence=usual&when=2026-11": "5",
		"residence=usual,3,4,5":        "6",
		"residence=1":                  "1 +1?",
	})

	const want = "Có bao nhiêu người thực tế thường trú (như báo cáo)"
	if got := must(query.ParseQuery("residence=usual")).Sentence(today).Vi; !strings.HasPrefix(got, want) {
		t.Errorf("got %q, want it to start with %q", got, want)
	}
}

package report_test

import (
	"slices"
	"testing"

	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/appliance/reporting/report"
)

// A woman is found pregnant twice in a quarter, and moves across the border in between.
func TestSubsetsCountAPersonOnce(t *testing.T) {
	b, woman := newBook(t, 7), member(11, population.RelChild, "Lê Thị Hoa", population.Female, "2000-01-01")
	for n, members := range [][]population.Member{
		{member(10, population.RelHead, "Lê Văn An", population.Male, "1970-01-01"), woman},
		{member(12, population.RelHead, "Trần Văn Ba", population.Male, "1970-01-01")},
	} {
		area := id(uint32(1 + n))
		b.write(population.AreaDefined{ID: area, Number: uint32(1 + n), Hamlet: "Thôn 1"},
			population.HouseholdOpened{ID: id(uint32(3 + n)), Type: population.KindFamily, Area: area, Members: members, Date: day("2026-06-01"), Period: month("2026-06")})
	}
	b.write(population.PregnancyNoticed{Person: woman.ID, Date: day("2026-07-06"), Period: month("2026-07")},
		population.PregnancyEnded{Person: woman.ID, Date: day("2026-07-07"), Period: month("2026-07"), Outcome: 4},
		population.MoveInside{From: id(3), Into: id(4), Persons: []population.MemberRelation{{Person: woman.ID, Relation: population.RelChild}}, Date: day("2026-08-01"), Period: month("2026-08")},
		population.PregnancyNoticed{Person: woman.ID, Date: day("2026-09-20"), Period: month("2026-09")})
	o := report.Options{From: month("2026-07"), To: month("2026-09")}
	layout := must(report.LayoutInForce(must(report.Layouts()), report.Form02DSX, o.To))
	row := slices.IndexFunc(layout.Rows, func(r report.LayoutRow) bool { return r.Formula == "persons(pregnancy_noticed, once)" })
	b.view(func(v *register.View) {
		for n, want := range []int{1, 0} {
			part := report.Subset{Main: n == 0, Contains: func(_, area population.ID) bool { return area == id(uint32(1+n)) }}
			if got := must(report.ComputeSubset(v, o, layout, part)).Rows[row].Value; got != want {
				t.Errorf("area %d: got %d pregnant women, want %d", n+1, got, want)
			}
		}
	})
}

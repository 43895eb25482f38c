package dashboard

import (
	"cmp"
	"slices"

	"tramxa/appliance/lib/smallsort"
	"tramxa/appliance/reporting/indicator"
	"tramxa/appliance/reporting/report"
)

// The indicators of the health checks and the locale keys of their yearly targets, in the order of indicator.Checks.
var (
	checkCodes  = []string{"prenatal_screening", "newborn_screening", "premarital_check", "elderly_check"}
	targetNames = []string{"atlas.plan_prenatal", "atlas.plan_newborn", "atlas.plan_premarital", "atlas.plan_elderly"}
)

// targetsID is the ID of the table of targets.
const targetsID = "chi-tieu"

// progress holds the number of persons checked from January to the last selected month, and the year's target.
type progress struct {
	reached, target int
	behind          bool // reached is below four fifths of the target's share for those months, and all are reported
}

func (p progress) percent() float64 { return 100 * float64(p.reached) / float64(p.target) }

func (v *view) progress(p indicator.Place, check int) progress {
	s := v.sum(p, report.Months{From: report.YearOf(v.end()).From, To: v.end()})
	reached, target := int(s.WithTarget[check]), int(s.End.Targets[check])
	return progress{reached, target, !s.Extent.Partial() && reached*12*5 < target*s.Months*4}
}

func (v *view) targetName(check int) string {
	return v.Text(targetNames[check], "year", v.end().Year())
}

// targets returns a table of the selected health check against its yearly targets, with the slowest part first.
// It returns nil if there is no such target.
func (v *view) targets() []panel {
	check := slices.Index(checkCodes, v.selected.Code)
	if check < 0 || v.progress(v.land.Place, check).target == 0 {
		return nil
	}
	parts := slices.DeleteFunc(slices.Clone(v.land.Parts), func(p indicator.Place) bool { return v.progress(p, check).target == 0 })
	smallsort.StableFunc(parts, func(a, b indicator.Place) int {
		return cmp.Compare(v.progress(a, check).percent(), v.progress(b, check).percent())
	})
	table := panel{ID: targetsID, Title: v.targetName(check), Heads: v.texts("atlas.place", "atlas.target_counts", "atlas.reached", "atlas.target_pace"),
		Note: v.Text("atlas.targets_note", "month", v.end().Vi()) + " " + v.Text("atlas.targets_reading")}
	for _, place := range append([]indicator.Place{v.land.Place}, parts...) {
		p, pace := v.progress(place, check), cell{}
		if p.behind {
			pace.Text = v.Text("atlas.target_behind")
		}
		table.Rows = append(table.Rows, []cell{v.placeCell(place), {Text: v.Num(p.reached) + " / " + v.Num(p.target)}, v.cell(p.percent(), 1), pace})
	}
	return []panel{table}
}

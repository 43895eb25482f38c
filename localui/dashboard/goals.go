package dashboard

import (
	"slices"

	"tramxa/appliance/reporting/indicator"
	"tramxa/localui/rates"
)

// A goal is the level that a health service should reach, or below which the sex ratio at birth should stay.
type goal struct {
	value   float64 // 0 if there is none
	planned bool    // it is the target of the yearly plan, and not the national goal for 2030
}

// goal returns the goal of i in the selected months.
func (v *view) goal(i indicator.Indicator) goal {
	if target := v.planned(i); target > 0 && (i.Health || i.Goal > 0) {
		return goal{target, true}
	}
	return goal{value: i.Goal}
}

// isMissedBy reports whether f, a value of i, is on the wrong side of g.
func (g goal) isMissedBy(i indicator.Indicator, f indicator.Figure) bool {
	return g.value > 0 && (i.Health && f.Value < g.value || !i.Health && f.Value > g.value)
}

// concernKey returns the locale key of the concern that i misses g.
func (g goal) concernKey(i indicator.Indicator) string {
	switch {
	case i.Health && g.planned:
		return "atlas.concern_below_plan"
	case i.Health:
		return "atlas.concern_below"
	case g.planned:
		return "atlas.concern_above_plan"
	}
	return "atlas.concern_above"
}

// comparisons returns the number of comparisons with goals that a table of the indicators by part makes.
func (v *view) comparisons(list []indicator.Indicator) (n int) {
	for _, i := range list {
		if v.goal(i).value == 0 {
			continue
		}
		for _, p := range append([]indicator.Place{v.land.Place}, v.land.Parts...) {
			if f := v.rate(i, p, v.months); f.Known && !fewCases(i, f.Figure) {
				n++
			}
		}
	}
	return n
}

// The values of cell.Mark.
const met, missed = "met", "missed"

// goalMark returns met or missed if chance cannot explain the difference between f and the goal of i, and otherwise "".
func (v *view) goalMark(i indicator.Indicator, f rates.Figure, comparisons int) string {
	g := v.goal(i)
	switch {
	case g.value == 0 || fewCases(i, f.Figure) || rates.AgainstGoal(i, f, g.value, comparisons) == rates.Unclear:
		return ""
	case g.isMissedBy(i, f.Figure):
		return missed
	}
	return met
}

// goalLegend explains the marks in the columns of the indicators.
func (v *view) goalLegend(list []indicator.Indicator) string {
	if slices.ContainsFunc(list, func(i indicator.Indicator) bool { return v.goal(i).planned }) {
		return v.Text("atlas.plan_marks", "year", v.end().Year())
	}
	return v.Text("atlas.goal_marks")
}

package dashboard

import (
	"math"
	"slices"
	"strings"

	"tramxa/appliance/reporting/indicator"
)

// A finding is a chart's title that says what the chart shows. The functions below return "" unless the
// figures support one, and the chart then keeps its plain title.

// solid reports whether a finding may quote f: it has enough cases, and at most 5% of them are unknown.
func solid(i indicator.Indicator, f indicator.Figure) bool {
	enoughCases := f.Known && !f.Small && !fewCases(i, f)
	nearlyComplete := f.Unrecorded == 0 && 20*float64(f.Unknown) <= f.Of
	return enoughCases && nearlyComplete
}

// beyondChance reports whether two values differ by more than chance can explain.
func beyondChance(now, before indicator.Figure) bool {
	return math.Abs(now.Value-before.Value) >= math.Hypot(now.High-now.Low, before.High-before.Low)/2
}

// inSentence returns the name of i in lower case.
func (v *view) inSentence(i indicator.Indicator) string { return strings.ToLower(i.Name.In(v.Lang)) }

// findingName returns the name of i, shortened for the dashboard's usual map.
func (v *view) findingName(i indicator.Indicator) string {
	if i.Code == "birth_rate" {
		return v.Text("atlas.short_birth_rate")
	}
	return i.Name.In(v.Lang)
}

// levelFinding puts the selected place's value of an indicator into the text key, unless it is a count that lacks months.
func (v *view) levelFinding(key string, i indicator.Indicator) string {
	if f := v.current(i); solid(i, f) && i.Comparable(f) && !v.minor(i, v.place) {
		return v.Text(key, "name", v.findingName(i), "value", v.amount(i, f.Value))
	}
	return ""
}

// booksFinding is levelFinding for a chart of the books, which must not have the report's value as its title.
func (v *view) booksFinding(key string, i indicator.Indicator) string {
	if v.rate(i, v.place, v.months).ExceedsBooks {
		return ""
	}
	return v.levelFinding(key, i)
}

// spreadFinding names the part with the highest value if all parts can be ranked. Otherwise it gives the value of the whole.
func (v *view) spreadFinding(i indicator.Indicator) string {
	if top, ok := v.highest(i); ok {
		return v.Text("atlas.find_highest", "name", v.findingName(i), "place", shortName(top.Name), "value", v.amount(i, top.Value))
	}
	if v.place.Code != "" {
		return ""
	}
	return v.levelFinding("atlas.find_overall", i)
}

// highest returns the part with the highest value, unless it shares the value or some part cannot be ranked.
func (v *view) highest(i indicator.Indicator) (top placeFigure, ok bool) {
	list := v.rankableOf(i, v.land.Parts)
	if len(list) < max(2, len(v.land.Parts)) {
		return top, false
	}
	return list[0], solid(i, list[0].Figure) && v.Decimal(list[0].Value, i.Decimals) != v.Decimal(list[1].Value, i.Decimals)
}

// monthsFinding says in how many months one of two event counts exceeded the other, if that is most of them.
// The chart can be longer than the selected period, whose totals must not say the opposite.
func (v *view) monthsFinding(a, b indicator.Indicator, as, bs []float64) string {
	more, fewer, events := 0, 0, 0.0
	for n := range as {
		events += as[n] + bs[n]
		if as[n] > bs[n] {
			more++
		} else if as[n] < bs[n] {
			fewer++
		}
	}
	if fewer > more {
		a, b, more = b, a, fewer
	}
	enoughData := !math.IsNaN(events) && events >= minCases && len(as) >= 3
	inMostMonths := 2*more > len(as)
	if !enoughData || !inMostMonths || v.current(a).Value < v.current(b).Value {
		return ""
	}
	return v.Text("atlas.find_months", "more", v.shortLabel(a), "fewer", strings.ToLower(v.shortLabel(b)), "n", more, "of", len(as))
}

// trendFinding compares the last point of a trend with the point a year before it.
func (v *view) trendFinding(i indicator.Indicator, c course) string {
	last := c.windows[len(c.windows)-1]
	then := last
	then.From, then.To = last.From-12, last.To-12
	if !slices.Contains(c.windows, then) || !v.recent(c) || v.fewBooks(v.place) {
		return ""
	}
	now, before := v.of(i, c.Place, last), v.of(i, c.Place, then)
	if !solid(i, now) || !solid(i, before) || v.tooOpen(i, c.Place, last) {
		return ""
	}
	if now.Value < before.Value && v.openTail(i, c.Place, last) > 0 { // the fall may only be events not yet entered
		return ""
	}
	from, to := v.Decimal(before.Value, i.Decimals), v.Decimal(now.Value, i.Decimals)
	key := "atlas.find_up"
	if from == to || !beyondChance(counted(i, now), counted(i, before)) {
		key = "atlas.find_level"
	} else if now.Value < before.Value {
		key = "atlas.find_down"
	}
	return v.Text(key, "name", i.Name.In(v.Lang), "before", from, "now", to)
}

// counted returns f with the confidence interval of a Poisson count if it is a number of events.
func counted(i indicator.Indicator, f indicator.Figure) indicator.Figure {
	if f.Of == 0 && i.Code != "population" {
		rate := indicator.Rate(f.Count, 1, 1)
		f.Low, f.High = rate.Low, rate.High
	}
	return f
}

// goalsFinding says how many of the indicators are below their goals, if all have a solid value.
func (v *view) goalsFinding(codes ...string) string {
	below, planned := 0, false
	for _, code := range codes {
		i := named(code)
		f, goal := v.current(i), v.goal(i)
		if !solid(i, f) || v.minor(i, v.place) {
			return ""
		}
		planned = planned || goal.planned
		if f.Value < goal.value {
			below++
		}
	}
	switch {
	case planned:
		return v.Text("atlas.find_plan", "n", len(codes)-below, "of", len(codes))
	case below == 0:
		return v.Text("atlas.find_goals_met", "of", len(codes))
	}
	return v.Text("atlas.find_goals", "n", below, "of", len(codes))
}

// qualify adds to a finding that it covers only some books, if c does.
func (v *view) qualify(finding string, c course) string {
	if finding == "" || c.books == "" {
		return finding
	}
	return v.Text("atlas.find_books", "finding", finding, "books", c.books)
}

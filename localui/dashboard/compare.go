package dashboard

import (
	"slices"

	"tramxa/appliance/population"
	"tramxa/appliance/reporting/indicator"
	"tramxa/appliance/reporting/report"
)

// A comparison holds an indicator in two periods, over the books and months that have data in both.
type comparison struct {
	now, then indicator.Figure
	narrowed  bool // now or then differs from the figure of its whole period
}

// compare compares indicator i of place p in the selected months with the months other.
func (v *view) compare(i indicator.Indicator, p indicator.Place, other report.Months) comparison {
	if c, ok := v.compareOwnTotal(i, p, other); ok {
		return c
	}
	if c, ok := v.compareOfficial(i, p, other); ok {
		return c
	}
	if c, ok := v.compareReports(i, p, other); ok {
		return c
	}
	selected := report.Months{From: v.months.From, To: v.end()}
	if other.To-other.From == v.months.To-v.months.From {
		selected = v.months
	}
	wholeOther := other
	n := v.openTail(i, p, selected)
	if other.To-other.From == selected.To-selected.From {
		selected.To, other.To = selected.To-n, other.To-n
	}
	now, then := p.For(i).Matched(selected.From, selected.To, other.From, other.To)
	c := comparison{now: v.of(i, now, selected)}
	if !c.now.Known && !c.now.Hidden {
		return comparison{}
	}
	if c.then = v.of(i, then, other); !c.then.Known && !c.then.Hidden {
		return comparison{}
	}
	differ := func(a, b *indicator.Sum) bool {
		x, y := i.Of(a), i.Of(b)
		return x.Count != y.Count || x.Of != y.Of
	}
	c.narrowed = differ(v.sum(now, selected), v.sum(p, v.months)) || differ(v.sum(then, other), v.sum(p, wholeOther)) ||
		v.differsFromBooks(i, p, v.months) || v.differsFromBooks(i, p, wholeOther)
	return c
}

// openTail returns the number of months at the end of m whose events may be only partly entered, which would look
// like a fall in i. It considers the last month, and the one before it if m reaches the current month. It returns 0
// for a rate, which has no open months, and for a period of up to three months; see tooOpen.
func (v *view) openTail(i indicator.Indicator, p indicator.Place, m report.Months) population.Period {
	if i.PerYear || m.To-m.From < 3 || counted(i, i.Of(v.sum(p, m))).High == 0 {
		return 0
	}
	for per := min(m.To, v.now()-1); per <= m.To; per++ {
		if v.sum(p, report.Months{From: per, To: per}).Extent.Open {
			return m.To + 1 - per
		}
	}
	return 0
}

// earlier returns indicator i for the same months a year before. The value is unknown unless it
// covers the same books and months as the selected period.
func (v *view) earlier(i indicator.Indicator, p indicator.Place) indicator.Figure {
	if c := v.compare(i, p, v.yearBefore()); !c.narrowed {
		return c.then
	}
	return indicator.Figure{}
}

// yearBeforeLabel returns the label of the months that yearBefore returns.
func (v *view) yearBeforeLabel() string {
	if v.yearBefore() == report.YearOf(v.yearBefore().From) {
		return v.Text("atlas.year_before")
	}
	return v.Text("atlas.months_before")
}

// addComparisons appends a column with the other period's values to p. If some cover fewer books or
// months than either period, it says so in the heading and adds a column with this period's values for the same ones.
func (v *view) addComparisons(p *panel, head string, list []comparison, of func(row int) indicator.Indicator) {
	narrowed := slices.ContainsFunc(list, func(c comparison) bool { return c.narrowed })
	if narrowed {
		p.Heads = append(p.Heads, v.Text("atlas.same_months", "period", head), v.Text("atlas.same_books"))
		p.Note += " " + v.Text("atlas.same_books_note")
	} else {
		p.Heads = append(p.Heads, head)
	}
	for row, c := range list {
		p.Rows[row] = append(p.Rows[row], v.figure(of(row), c.then))
		if narrowed {
			p.Rows[row] = append(p.Rows[row], v.figure(of(row), c.now))
		}
	}
}

// sameBooksSince reports whether the selected place had the same books at the end of month per as at the end of end.
func (v *view) sameBooksSince(per, end population.Period) bool {
	registered := 0
	for m := per + 1; m <= end; m++ {
		registered += int(v.place.At(m).Events[indicator.Registered])
	}
	// A book that opens registers its population, so the costly sum is seldom needed more than once.
	return per == end || per >= v.place.First && registered*50 <= v.place.At(end).Total() && v.sum(v.place, report.Months{From: per, To: end}).Extent.Late == 0
}

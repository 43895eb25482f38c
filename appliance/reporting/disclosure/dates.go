package disclosure

import (
	"tramxa/appliance/reporting/indicator"
	"tramxa/appliance/reporting/report"
)

// A population at one date and the events since give the population at another date. The functions in this file
// keep a count that is hidden at one date from being derived in that way.

// HideUnknownSex hides each nonzero count of unknown sex, however large, and the matching count of males. Axis 1 of
// t must be the sexes. If all tables of persons and events do so, no shown count changes when a person of unknown
// sex is counted as male, so none tells how many there are.
func (t *Table) HideUnknownSex() {
	for c := range t.Cells() {
		if c[1] == UnknownSex && t.Count(c) > 0 {
			t.Hide(c)
			c[1] = Male
			t.Hide(c)
		}
	}
}

// HideEventsOf hides all counts of each place whose total or female population is hidden in stock, which must
// be suppressed and have the same places as t. HideUnknownSex covers a place that hides only its males.
func (t *Table) HideEventsOf(stock *Table) {
	for c := range t.Cells() {
		if stock.Hidden(Cell{c[0]}) || stock.Hidden(Cell{c[0], Female}) {
			t.Hide(c)
		}
	}
}

// showsPersonYears reports whether the population of a row is shown from the start of the months m to their end.
func (f *Filter) showsPersonYears(row int, m report.Months) bool {
	for end := max(m.From-1, f.region.First); end <= m.To; end++ {
		if f.stock(end).Hidden(Cell{row}) {
			return false
		}
	}
	return true
}

// roundedSexRatio returns the rounded value of a sex ratio whose males are hidden. It returns a hidden figure unless
// that value would be the same with any number of persons of unknown sex up to MinCount.
func roundedSexRatio(i indicator.Indicator, f indicator.Figure) indicator.Figure {
	with := func(unknown int) float64 { return round(i, 100*float64(f.Count+f.Unknown-unknown)/f.Of) }
	if !f.Known || with(0) != with(MinCount) {
		return indicator.Figure{Hidden: true}
	}
	return valueOnly(i, f)
}

package disclosure

import "tramxa/appliance/reporting/report"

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

// HideEvents hides, in a table of the population balance, the events that would give a hidden population. hides reports
// whether a row hides its total (AllSexes) or its females at some date; for the females, the totals over sexes can stay.
//
// The region hides only its moves, because the editions show its births and deaths. It hides them with those of any
// place: its growth less its events would give the persons that a new book has registered.
func (t *Table) HideEvents(hides func(row, sex int) bool) {
	for row := range t.size[0] {
		total := hides(row, AllSexes)
		if !total && !hides(row, Female) {
			continue
		}
		for c := range t.cellsOfRows(row, 1) {
			if !total && c[1] == AllSexes {
				continue
			}
			if row > 0 {
				t.Hide(c)
			}
			if c[0] = 0; c[balanceAxis] >= arrivalsTerm {
				t.Hide(c)
			}
		}
	}
}

// followsFromEvents reports whether a corner of a box in a population is a total that a reader can derive from another
// date, unless the events of its place are hidden. HideUnknownSex covers the males and the unknown sex.
func (t *Table) followsFromEvents(k corner) bool {
	sex, age := k.index%t.stride[0]/t.stride[1], k.index%t.stride[1]
	return age == 0 && (sex == AllSexes || sex == Female || t.counts[k.index] == 0)
}

// HidesPopulation reports whether f hides the population of a place at any month's end from the start of m to its
// end. sex is AllSexes or Female; HideUnknownSex covers a place that hides only its males.
func (f *Filter) HidesPopulation(m report.Months, sex int, place string) bool {
	row, ok := f.rows[place]
	return ok && f.hidesPopulation(m, sex, row)
}

func (f *Filter) hidesPopulation(m report.Months, sex, row int) bool {
	for end := max(m.From-1, f.region.First); end <= f.elapsed(m).To; end++ {
		if f.stock(end).Hidden(Cell{row, sex}) {
			return true
		}
	}
	return false
}

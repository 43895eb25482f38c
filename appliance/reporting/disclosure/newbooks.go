package disclosure

import (
	"maps"
	"slices"

	"tramxa/appliance/population"
	"tramxa/appliance/reporting/indicator"
)

// A place whose book has just begun may have a small population, and another place is hidden as its cover. A book
// that has not reported a month probably has the population of the month before, so a reader who has either of the
// two has both. The functions in this file hide whole rows of the population to allow for that.

// Withheld returns the codes of the places of which f hides every count of persons at the end of a month. The
// code "" is the whole region.
func (f *Filter) Withheld(end population.Period) (places []string) {
	for _, row := range f.withheldRows(end) {
		if row == 0 {
			places = append(places, "")
		} else {
			places = append(places, f.parts[row-1].Code)
		}
	}
	return places
}

// HideRow hides all counts of a place. Suppress does not use them as cover for a place whose row is not hidden,
// because they may not have changed since another month.
func (t *Table) HideRow(row int) {
	t.hiddenRows = append(t.hiddenRows, row)
	for c := range t.cellsOfRows(row, 1) {
		t.Hide(c)
	}
}

// covers reports whether the counts of the row to may protect those of the row from.
func (t *Table) covers(to, from int) bool {
	return to == 0 || from == 0 || !slices.Contains(t.hiddenRows, to) || slices.Contains(t.hiddenRows, from)
}

// withheldRows returns the rows for Withheld. Only a filter with editions has any.
func (f *Filter) withheldRows(end population.Period) []int {
	if f.stored != nil && f.withheld == nil {
		f.withheld = f.coverSmallPlaces()
	}
	return f.withheld[end]
}

// coverSmallPlaces returns the withheld rows by month.
//
// The small places and their covers stay hidden until none is small and all that have persons report the same
// month. The region is hidden from a change in a small place until the cover reports. Choosing a cover that has
// reported the month would avoid that, but the choice would change as others report, and so reveal the earlier cover.
func (f *Filter) coverSmallPlaces() map[population.Period][]int {
	withheld, held := make(map[population.Period][]int), make(map[int]bool)
	cover, exposed := 0, false
	for month := f.region.First; len(f.parts) > 0 && month <= population.PeriodOf(f.region.Today); month++ {
		small, changed, waiting := false, false, false
		for i, p := range f.parts {
			if !held[1+i] && !maybeSmall(p, month) {
				continue
			}
			n, reported := stateOf(p, month)
			before, _ := stateOf(p, month-1)
			if Small(n) {
				held[1+i], small = true, true
			}
			changed = changed || Small(n) && (reported || n != before) || n == 0 && Small(before) // a reader can tell a zero
			waiting = waiting || held[1+i] && n > 0 && !reported
		}
		if exposed || small && cover == 0 {
			cover, changed = f.largestPlace(month), true
		}
		exposed = changed && (small || waiting)
		if exposed && cover > 0 {
			_, reported := stateOf(f.parts[cover-1], month)
			exposed = !reported
		}
		switch {
		case !small && !waiting:
			clear(held)
			cover = 0
		case exposed:
			withheld[month] = append(slices.Collect(maps.Keys(held)), cover, 0)
		default:
			if cover > 0 {
				held[cover] = true
			}
			withheld[month] = slices.Collect(maps.Keys(held))
		}
	}
	return withheld
}

// stateOf returns the population of p at the end of a month, and whether any of its books has reported that month.
func stateOf(p indicator.Place, month population.Period) (persons int, reported bool) {
	s := p.Counts(month, month)
	return s.End.Total(), s.Extent.Reporting > 0
}

// maybeSmall reports whether a book of p has a small population at the end of a month. It is faster than stateOf.
func maybeSmall(p indicator.Place, month population.Period) bool {
	small := func(s indicator.Series) bool {
		m := s.At(month)
		return m.CountByAge(20, 29) < MinCount && Small(m.Total())
	}
	return small(p.Series) || slices.ContainsFunc(p.Books, func(b indicator.Book) bool { return small(b.Series) })
}

// largestPlace returns the row of the largest place that is not small at the end of a month, or 0. It prefers those
// that have reported the month before.
func (f *Filter) largestPlace(month population.Period) (row int) {
	most, active := 0, false
	for i, p := range f.parts {
		n, _ := stateOf(p, month)
		if _, reported := stateOf(p, month-1); n >= MinCount && (reported && !active || reported == active && n > most) {
			row, most, active = 1+i, n, reported
		}
	}
	return row
}

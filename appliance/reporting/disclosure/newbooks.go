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

// HideRow hides all counts of a place.
func (t *Table) HideRow(row int) {
	for c := range t.cellsOfRows(row, 1) {
		t.Hide(c)
	}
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
// The small places and their cover stay hidden until all of them report the same month and none is small. The
// region is hidden from a change in a small place until the cover reports. Choosing a cover that has reported
// the month would avoid that, but the choice would change as others report, and so reveal the earlier cover.
func (f *Filter) coverSmallPlaces() map[population.Period][]int {
	withheld, held := make(map[population.Period][]int), make(map[int]bool)
	cover, exposed := 0, false
	for month := f.region.First; len(f.parts) > 0 && month <= population.PeriodOf(f.region.Today); month++ {
		if len(held) == 0 && !slices.ContainsFunc(f.parts, func(p indicator.Place) bool { return maybeSmall(p, month) }) {
			continue
		}
		now, before := f.sumsOf(single(month)), f.sumsOf(single(month-1))
		silent := func(row int) bool { return row == 0 || now[row-1].Extent.Reporting == 0 }
		small, changed := false, false
		for i, s := range now {
			if n := s.End.Total(); Small(n) {
				held[1+i], small, changed = true, true, changed || !silent(1+i) || n != before[i].End.Total()
			}
		}
		if small && (cover == 0 || exposed) {
			cover, changed = largestPlace(now, before), true
		}
		if exposed = small && (exposed || changed) && silent(cover); small && cover > 0 {
			held[cover] = true
		}
		rows := slices.Sorted(maps.Keys(held))
		switch {
		case !small && !slices.ContainsFunc(rows, silent):
			clear(held)
			cover = 0
		case exposed:
			withheld[month] = append(rows, 0)
		default:
			withheld[month] = rows
		}
	}
	return withheld
}

// maybeSmall reports whether a book of p has a small population at the end of a month. It is faster than p.Counts.
func maybeSmall(p indicator.Place, month population.Period) bool {
	return Small(p.At(month).Total()) || slices.ContainsFunc(p.Books, func(b indicator.Book) bool { return Small(b.At(month).Total()) })
}

// largestPlace returns the row of the largest place that is not small, or 0. It prefers those that have reported
// the month before.
func largestPlace(now, before []*indicator.Sum) (row int) {
	for _, reported := range []bool{true, false} {
		most := MinCount - 1
		for i, s := range now {
			if n := s.End.Total(); n > most && (before[i].Extent.Reporting > 0) == reported {
				row, most = 1+i, n
			}
		}
		if row > 0 {
			break
		}
	}
	return row
}

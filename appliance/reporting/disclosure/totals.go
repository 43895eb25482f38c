package disclosure

import (
	"cmp"

	"tramxa/appliance/population"
	"tramxa/appliance/reporting/indicator"
	"tramxa/appliance/reporting/report"
)

// Totals holds the counts of its whole region that a Filter hides in one year.
type Totals map[tableKey][]Cell

// HiddenTotals returns the counts of the whole region that f hides in a year. Of the single ages it has
// only those under 10, because the nation uses ages only in its forecast of first graders.
func (f *Filter) HiddenTotals(year int) Totals {
	whole := report.YearOf(population.MonthPeriod(year, 1))
	periods := []report.Months{whole}
	for _, q := range partsOf(whole) {
		periods = append(append(periods, q), partsOf(q)...)
	}
	for _, m := range periods {
		if m = f.elapsed(m); m.From > m.To {
			continue
		}
		f.HidesMethod(m.To, 1, "")
		f.personYears(m.To)
		f.ages(m.To, 0)
		f.ages(m.To, 1)
		for _, i := range indicator.All {
			if ageRatios[i.Code] == nil {
				f.shows(i, 0, m)
				f.showsRemainders(i, 0, m)
			}
		}
	}
	totals := make(Totals)
	for key, t := range f.tables {
		for c := range t.Cells() {
			if c[0] > 0 {
				break
			}
			if t.Hidden(c) {
				totals[key] = append(totals[key], c)
			}
		}
	}
	return totals
}

// SetInner tells f that its parts consist of provinces, which publish their own figures. Hiding one part to
// protect another is then useless, so f shows a total only if it shows all of its parts. It also hides what the
// provinces hide: inner returns their Totals for a year, by the code of the part.
func (f *Filter) SetInner(inner func(year int) (map[string][]Totals, error)) { f.inner = inner }

// hideLikeInner applies the rule of SetInner to a suppressed table.
func (f *Filter) hideLikeInner(key tableKey, t *Table) {
	year := key.months.To.Year()
	parts, ok := f.innerTotals[year]
	if !ok {
		var err error
		parts, err = f.inner(year)
		f.innerTotals[year], f.err = parts, cmp.Or(f.err, err)
	}
	for code, provinces := range parts {
		for _, totals := range provinces {
			for _, c := range totals[key] {
				c[0] = f.rows[code]
				t.Hide(c)
			}
		}
	}
	for c := range t.Cells() {
		if t.Hidden(c) {
			c[0] = 0
			t.Hide(c)
		}
	}
}

package report

import (
	"slices"

	"tramxa/appliance/population"
	"tramxa/appliance/register"
)

// Carried holds the totals that the commune reported before its book opened, by months and by
// the formula of the row.
type Carried map[Months]map[string]int

// CarriedOf reads the carried totals of a book.
func CarriedOf(v *register.View) Carried {
	all := make(Carried)
	for _, l := range v.Live(population.Ref{Type: population.TypeOpening, ID: population.OpeningTotals}) {
		if e, ok := l.Entry.(population.TotalsCarried); ok {
			totals := make(map[string]int)
			for _, t := range e.Totals {
				totals[t.Formula] = int(t.Value)
			}
			all[Months{e.From, e.To}] = totals
		}
	}
	return all
}

// Unrecorded returns the months of m that the book does not cover from their first day, and
// whether there are any. A book that opens in mid-month lacks the days before.
func Unrecorded(o register.Opening, m Months) (Months, bool) {
	if o.Period == 0 {
		return Months{}, false
	}
	m.To = min(m.To, population.PeriodOf(o.Date.AddDays(-1)))
	return m, m.From <= m.To
}

// ReportedBefore reports whether months ended by the opening day, so that the commune reported
// them without the book.
func ReportedBefore(o register.Opening, m Months) bool {
	return o.Period != 0 && m.To.Last().Days() <= o.Date.Days()
}

// sum adds up a row over unrecorded months. A quarter's total replaces those of its months.
func (c Carried) sum(o register.Opening, m Months, formula string) (n int, some, all bool) {
	all = true
	for p := m.From; p <= m.To; p++ {
		one, ok := c[Months{p, p}][formula]
		if q := QuarterOf(p); p == q.From && q.To <= m.To && ReportedBefore(o, q) {
			if total, given := c[q][formula]; given {
				one, ok, p = total, true, q.To
			}
		}
		n, some, all = n+one, some || ok, all && ok
	}
	return n, some, all
}

// state returns a row that counts at the end of a month, as it was reported for that month or
// for the quarter that ends with it.
func (c Carried) state(p population.Period, formula string) (n int, ok bool) {
	if q := QuarterOf(p); q.To == p {
		if n, ok = c[q][formula]; ok {
			return n, true
		}
	}
	n, ok = c[Months{p, p}][formula]
	return n, ok
}

// Measure says what a row measures.
type Measure uint8

// The measures.
const (
	Flow   Measure = iota // events in the months
	Stock                 // the state at the end of the months
	Figure                // what the office types
)

// Measure returns what the row measures.
func (r LayoutRow) Measure() Measure {
	list, _ := Layout{Rows: []LayoutRow{r}}.formulas() // ParseLayout knows them
	what, plain := termByName(r.Formula)
	switch {
	case plain && (what == termStart || what == termEnd || what == termHouseholds || what == termFamilies):
		return Stock
	case slices.ContainsFunc(list, func(f formula) bool { return f.source == ofStock }):
		return Stock
	case len(list) > 0 && !slices.ContainsFunc(list, func(f formula) bool { return f.source != ofFigures }):
		return Figure
	}
	return Flow
}

// carryIn marks what the book lacks of the months of r, and adds the carried totals. They are
// the whole commune's: other scopes stay incomplete, and only the main piece gets their values.
func (r *Report) carryIn(v *register.View, l Layout, p Piece) {
	o := v.Opening()
	lacking, ok := Unrecorded(o, Months{r.From, r.To})
	if !ok {
		return
	}
	r.Opened, r.NoData = o.Date, r.To < o.Period
	var carried Carried
	if r.Scope.Whole() {
		carried = CarriedOf(v)
	}
	for i := range r.Rows {
		row := &r.Rows[i]
		var n int
		var some, all bool
		switch measure := l.Rows[i].Measure(); {
		case row.Heading || measure == Figure || measure == Stock && !r.NoData:
			continue
		case measure == Stock:
			n, some = carried.state(r.To, row.Formula)
			all = some
		default:
			n, some, all = carried.sum(o, lacking, row.Formula)
		}
		row.Blank = r.NoData && !some
		row.Incomplete = !row.Blank && !all
		if p.Holds == nil || p.Main {
			row.Value, row.Carried = row.Value+n, n
		}
	}
}

// CarriesAll reports whether carried totals stand in for every unrecorded month in every row
// of events.
func CarriesAll(v *register.View, l Layout, m Months) bool {
	o := v.Opening()
	lacking, ok := Unrecorded(o, m)
	carried := CarriedOf(v)
	return ok && !slices.ContainsFunc(l.Rows, func(row LayoutRow) bool {
		_, _, all := carried.sum(o, lacking, row.Formula)
		return !row.Heading && row.Measure() == Flow && !all
	})
}

// LayoutOf returns the layout in force of the form for a month, a quarter or a year. An error
// wraps ErrLayout.
func LayoutOf(v *register.View, m Months) (Layout, error) { return layoutFor(v, m.Form(), m.To) }

package disclosure

import (
	"math"
	"slices"

	"tramxa/appliance/population"
	"tramxa/appliance/reporting/indicator"
	"tramxa/appliance/reporting/report"
)

// balanceTerms lists the measures along the balance axis, and balanceSigns their effect on the population.
var (
	balanceTerms = []string{"", "births", "deaths", "arrivals", "departures"}
	balanceSigns = []int{0, 1, -1, 1, -1}
)

const timeAxis = 3

// A need is a count of events that a figure reveals.
type need struct {
	measure   string
	sex       int
	remainder int // if nonzero, the count is this one of the remaindersOf the measure, from 1
}

var birthsBySex = []need{{measure: "births", sex: Male}, {measure: "births", sex: Female}, {measure: "births", sex: UnknownSex}}

// needs lists the counts that each indicator of events reveals, the total first. An indicator that is
// not listed reveals only its own count.
var needs = map[string][]need{
	"birth_rate":              {{measure: "births"}},
	"fertility":               {{measure: "births"}},
	"sex_ratio_at_birth":      birthsBySex,
	"sex_ratio_at_birth_fall": birthsBySex,
	"second_births":           {{measure: "births"}, {measure: "second_births"}},
	"third_births":            {{measure: "births"}, {measure: "third_births"}},
	"young_mothers":           {{measure: "births"}, {measure: "young_mothers"}},
	"death_rate":              {{measure: "deaths"}},
	"natural_increase":        {{measure: "births"}, {measure: "deaths"}},
	"net_migration":           {{measure: "arrivals"}, {measure: "departures"}},
	"marriage_rate":           {{measure: "married"}},
	"early_marriage":          {{measure: "married"}, {measure: "early_marriage"}},
	"prenatal_screening":      {{measure: "births"}, {measure: "prenatal_screening"}},
	"newborn_screening":       {{measure: "births"}, {measure: "newborn_screening"}},
	"premarital_couples":      {{measure: "married"}, {measure: "premarital_couples"}},
	"premarital_check":        {{measure: "married"}, {measure: "premarital_check"}},
}

// shows reports whether all counts that the indicator i reveals are shown for a row and the months m.
func (f *Filter) shows(i indicator.Indicator, row int, m report.Months) bool {
	switch i.Code {
	case "population":
		return true
	case "sex_ratio":
		return !f.stock(m.To).Hidden(Cell{row, Male}) && !f.stock(m.To).Hidden(Cell{row, Female})
	case "any_method", "modern_method":
		t := f.couples(m.To)
		return !t.Hidden(Cell{row}) && !t.Hidden(Cell{row, noMethod}) && (i.Code == "any_method" || !t.Hidden(Cell{row, modern}))
	case "sex_ratio_at_birth_fall":
		ratio, _ := indicator.ByCode("sex_ratio_at_birth")
		return f.shows(ratio, row, m) && f.shows(ratio, row, f.elapsed(report.Months{From: m.From - 12, To: m.To - 12}))
	case "elderly_check":
		return f.showsBands(row, m.To, ageRatios["elderly_share"]) && !f.shares(i, m).Hidden(Cell{row})
	}
	list, ok := needs[i.Code]
	if !ok {
		list = []need{{measure: i.Code}}
	}
	return !slices.ContainsFunc(list, func(n need) bool { return !f.showsEvents(n, row, m) })
}

// showsEvents reports whether n is a sum of shown counts for a row and the months m.
func (f *Filter) showsEvents(n need, row int, m report.Months) bool {
	for year := report.YearOf(m.From); year.From <= m.To; year = year.Step(1) {
		if !f.showsSum(n, row, m, year, f.events(n, year, false), 0) {
			return false
		}
	}
	return true
}

// HidesEvents reports whether the number of events of a measure of the open data, in the months m and the given
// places together, is hidden. sex is AllSexes, Male, Female or UnknownSex.
func (f *Filter) HidesEvents(measure string, sex int, m report.Months, places ...string) bool {
	if !slices.Contains(balanceTerms, measure) {
		sex = AllSexes
	}
	return slices.ContainsFunc(f.rowsOf(places), func(row int) bool {
		return !f.showsEvents(need{measure: measure, sex: sex}, row, f.elapsed(m))
	})
}

// showsSum reports whether the part of m that lies in period is a sum of shown counts. The count of
// period itself is at position at on the time axis of t.
func (f *Filter) showsSum(n need, row int, m, period report.Months, t *Table, at int) bool {
	switch p := f.elapsed(period); {
	case p.To < m.From || p.From > m.To || p.From > p.To:
		return true
	case m.From <= p.From && p.To <= m.To:
		return !t.Hidden(Cell{row, n.sex, max(0, slices.Index(balanceTerms, n.measure)), at})
	}
	parts := f.events(n, period, true)
	for i, part := range partsOf(period) {
		if !f.showsSum(n, row, m, part, parts, 1+i) {
			return false
		}
	}
	return true
}

// partsOf returns the quarters of a year, or the months of a quarter.
func partsOf(m report.Months) (parts []report.Months) {
	step := population.Period(1)
	if m == report.YearOf(m.From) {
		step = 3
	}
	for from := m.From; from <= m.To; from += step {
		parts = append(parts, report.Months{From: from, To: from + step - 1})
	}
	return parts
}

// events returns a table of the counts that include n in a year or, if split is set, in the parts of a year or
// quarter. The terms of the population balance share one table.
func (f *Filter) events(n need, m report.Months, split bool) *Table {
	inBalance := slices.Contains(balanceTerms, n.measure)
	key, parts, size := tableKey{measure: n.measure, remainder: n.remainder, months: m}, []report.Months{m}, 1
	if inBalance {
		key.measure = "balance"
	}
	if split {
		key.part, parts = 1, partsOf(m)
		size += len(parts)
	}
	return f.table(key, func() *Table {
		t := NewTable(1+len(f.parts), 1, 1, size)
		if inBalance {
			t = NewTable(1+len(f.parts), sexes, len(balanceTerms), size)
			t.SetBalance(balanceSigns)
		}
		i, _ := indicator.ByCode(n.measure)
		for k, part := range parts {
			at := k + size - len(parts)
			for row, s := range f.sumsOf(part) {
				switch c := (Cell{1 + row, 0, 0, at}); {
				case inBalance:
					addBalance(t, 1+row, at, s)
				case n.remainder > 0:
					t.Add(c, max(0, remaindersOf(i, s)[n.remainder-1]))
				default:
					addFigure(t, c, i, i.Of(s))
				}
			}
			if n.remainder == 1 && f.separatesBooks(i, part, func(row int) bool { return !f.showsEvents(needs[i.Code][0], row, f.elapsed(part)) }) {
				t.Hide(Cell{0, 0, 0, at})
			}
		}
		switch year := report.YearOf(m.From); {
		case !split && inBalance:
			for term := 1; term < len(balanceTerms); term++ {
				f.hideLikeOpenData(t, year.From.Year(), balanceTerms[term], term)
			}
			t.HideUnknownSex()
			t.HideEvents(func(row, sex int) bool { return f.hidesPopulation(year, sex, row) })
		case !split:
			f.hideLikeOpenData(t, year.From.Year(), n.measure, 0)
		case m == year:
			t.inherit(f.events(n, year, false), timeAxis, 0)
		default:
			t.inherit(f.events(n, year, true), timeAxis, m.To.Month()/3)
		}
		for k, part := range parts {
			if inBalance {
				f.editionsOf(m.From).Restrict(t, part, k+size-len(parts))
			}
		}
		return t
	})
}

// shares returns a table of an indicator whose counts do not add up over time.
func (f *Filter) shares(i indicator.Indicator, m report.Months) *Table {
	return f.table(tableKey{measure: i.Code, months: m}, func() *Table {
		t := NewTable(1 + len(f.parts))
		for row, s := range f.sumsOf(m) {
			addFigure(t, Cell{1 + row}, i, i.Of(s))
		}
		if f.separatesBooks(i, m, func(row int) bool { return !f.showsBands(row, m.To, ageRatios["elderly_share"]) }) {
			t.Hide(Cell{})
		}
		return t
	})
}

// addFigure adds the count of a figure to t. A share also needs protection if few cases are outside
// it or, for health, if it says the same of everybody in a small group.
func addFigure(t *Table, c Cell, i indicator.Indicator, f indicator.Figure) {
	t.Add(c, f.Count)
	if rest := int(math.Round(f.Of)) - f.Count; f.Of > 0 && (Small(rest) || i.Health && f.Small && min(f.Count, rest) == 0) {
		t.Protect(c)
	}
}

func addBalance(t *Table, row, at int, s *indicator.Sum) {
	for i, event := range []indicator.Event{indicator.Births, indicator.Deaths, indicator.Arrivals, indicator.Departures} {
		for sex, n := range s.BySex(event) {
			t.Add(Cell{row, sexColumns[sex], 1 + i, at}, n)
		}
	}
}

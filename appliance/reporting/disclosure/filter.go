package disclosure

import (
	"cmp"
	"math"
	"slices"

	"tramxa/appliance/population"
	"tramxa/appliance/reporting/indicator"
	"tramxa/appliance/reporting/report"
)

// The sexes along axis 1 of a Filter's tables, and in a Key.
const (
	AllSexes = iota
	Male
	Female
	UnknownSex
	sexes
)

// AgeGroups is the number of published age groups: 16 of five years, one for 80 and over, and one
// for unknown age.
const AgeGroups = 18

// A Key names a count of a year's open data.
type Key struct {
	Place   string // "" for the whole region
	Measure string // the code of an indicator
	Sex     int
	Age     int // 0 for all ages, otherwise the age group plus 1
}

// A Filter hides the small counts among the figures of a region and its parts.
//
// It decides from the top down: years before quarters and months, age groups before single ages.
// All parts of a hidden count are hidden. A figure for any other period or group of places is
// shown only if it is a sum of shown counts, so overlapping requests reveal nothing more.
//
// A nil Filter hides nothing. A Filter is not safe for concurrent use.
type Filter struct {
	region   *indicator.Region
	openData func(year int) (map[Key]bool, error)
	stored   func(year int) (Editions, error)            // see SetEditions
	inner    func(year int) (map[string][]Totals, error) // see SetInner
	err      error

	parts  []indicator.Place // those that have a book; a reader knows that the others count nothing
	rows   map[string]int    // by place code; 0 is the whole region
	tables map[tableKey]*Table
	kept   *keptTables // nil unless f comes from a Cache
	sums   map[report.Months][]*indicator.Sum
	hidden map[int]map[Key]bool // by year

	editions    map[report.Months]Editions // by year
	innerTotals map[int]map[string][]Totals
	withheld    map[population.Period][]int // see withheldRows
}

// NewFilter returns a Filter for r. If openData is not nil, it returns the counts that a year's open
// data hide, and the Filter hides those too.
func NewFilter(r *indicator.Region, openData func(year int) (map[Key]bool, error)) *Filter {
	f := &Filter{region: r, openData: openData, rows: make(map[string]int), tables: make(map[tableKey]*Table),
		sums: make(map[report.Months][]*indicator.Sum), hidden: make(map[int]map[Key]bool),
		editions: make(map[report.Months]Editions), innerTotals: make(map[int]map[string][]Totals)}
	for _, p := range r.Parts {
		if len(p.Months) > 0 {
			f.parts = append(f.parts, p)
			f.rows[p.Code] = len(f.parts)
		}
	}
	f.rows[""] = 0
	return f
}

// Err returns the first error of the functions that f was given. After an error, nothing that f returned
// may be published.
func (f *Filter) Err() error {
	if f == nil {
		return nil
	}
	return f.err
}

// Figure returns figure, the value of i in the months m for the given places together, or a hidden
// figure if it would reveal a hidden count. The place "" is the whole region.
func (f *Filter) Figure(i indicator.Indicator, figure indicator.Figure, m report.Months, places ...string) indicator.Figure {
	if f == nil {
		return figure
	}
	m = f.elapsed(m)
	rows := f.rowsOf(places)
	// A share of no events has no value either, and must not tell that the hidden number of events is zero.
	if !figure.Known && figure.Count == 0 && figure.Unknown == 0 && (needs[i.Code] == nil || figure.Unrecorded > 0 || !f.reported(rows, m)) {
		return figure
	}
	all := func(shown func(row int) bool) bool {
		return !slices.ContainsFunc(rows, func(row int) bool { return !shown(row) })
	}
	if !all(func(row int) bool { return !f.stock(m.To).Hidden(Cell{row}) }) {
		return indicator.Figure{Hidden: true}
	}
	if bands, ok := ageRatios[i.Code]; ok {
		if !all(func(row int) bool { return f.showsBands(row, m.To, bands) }) {
			return valueOrNothing(i, figure)
		}
		if !all(func(row int) bool { return !f.stock(m.To).Hidden(Cell{row, AllSexes, AgeGroups}) }) {
			figure.Unknown = 0
		}
		return figure
	}
	if i.Code == "sex_ratio" && !all(func(row int) bool { return f.shows(i, row, m) }) &&
		all(func(row int) bool { return !f.stock(m.To).Hidden(Cell{row, Female}) }) {
		return roundedSexRatio(i, figure)
	}
	if Small(figure.Count) && !netRates[i.Code] || !all(func(row int) bool { return f.shows(i, row, m) }) {
		// Without a year before, there is no fall to hide.
		return indicator.Figure{Hidden: i.Code != "sex_ratio_at_birth_fall" || f.reported(rows, report.Months{From: m.From - 12, To: m.To - 12})}
	}
	if crudeRates[i.Code] && !all(func(row int) bool { return f.showsPersonYears(row, AllSexes, m) }) {
		return roundedRate(i, figure)
	}
	showsRest := all(func(row int) bool { return f.showsRemainders(i, row, m) })
	switch i.Code {
	case "fertility": // all the digits of its value would give the births of each age group
		if exact := figure.Value; exact > 0 {
			figure.Value = round(i, exact)
			figure.Low, figure.High = figure.Low/exact*figure.Value, figure.High/exact*figure.Value
		}
		if !all(func(row int) bool { return f.showsPersonYears(row, Female, m) }) {
			return valueOnly(i, figure)
		}
	case "any_method", "modern_method": // the remainder is only in Unknown
	default:
		if !showsRest {
			return valueOrNothing(i, figure)
		}
	}
	if !showsRest || Small(figure.Unknown) {
		figure.Unknown = 0
	}
	return figure
}

// reported reports whether a book in any of the rows has reported any of the months m, so that having no events
// means zero.
func (f *Filter) reported(rows []int, m report.Months) bool {
	for part, s := range f.sumsOf(m) {
		if s.Extent.Reporting > 0 && (slices.Contains(rows, 0) || slices.Contains(rows, 1+part)) {
			return true
		}
	}
	return false
}

// elapsed returns m without the months before the first book and after today. They count nothing,
// so that a period that includes them equals one that does not.
func (f *Filter) elapsed(m report.Months) report.Months {
	return report.Months{From: max(m.From, f.region.First), To: min(m.To, population.PeriodOf(f.region.Today))}
}

// rowsOf returns the table rows that add up to places.
func (f *Filter) rowsOf(places []string) (rows []int) {
	for _, code := range places {
		if row, ok := f.rows[code]; ok {
			rows = append(rows, row)
		}
	}
	if len(rows) == len(f.parts) && len(rows) > 1 {
		return []int{0}
	}
	return rows
}

// ageRatios lists, for each ratio of age bands, the age groups at which its bands start or end.
var ageRatios = map[string][]int{
	"ageing_index":  {0, 3, 12, AgeGroups - 1},
	"elderly_share": {0, 12, AgeGroups - 1},
	"dependency":    {0, 3, 13, AgeGroups - 1},
}

// netRates lists the indicators whose count is a difference, which may be small.
var netRates = map[string]bool{"natural_increase": true, "net_migration": true}

// showsBands reports whether the population of each band follows from the shown age groups.
func (f *Filter) showsBands(row int, end population.Period, limits []int) bool {
	t, affected := f.stock(end), make(map[int]bool)
	for group := range AgeGroups {
		if t.Hidden(Cell{row, AllSexes, 1 + group}) {
			band, _ := slices.BinarySearch(limits, group+1)
			affected[band] = true
		}
	}
	return len(affected) < 2 // hidden groups in one band add up to the rest of the population
}

// valueOrNothing returns the rounded value of a percentage, or a hidden figure if the last digit
// would locate its count within MinCount values.
func valueOrNothing(i indicator.Indicator, f indicator.Figure) indicator.Figure {
	if !f.Known || f.Of/100/math.Pow10(i.Decimals) < MinCount {
		return indicator.Figure{Hidden: true}
	}
	return valueOnly(i, f)
}

// valueOnly returns f with a rounded value, and without its counts and interval.
func valueOnly(i indicator.Indicator, f indicator.Figure) indicator.Figure {
	return indicator.Figure{Known: f.Known, Hidden: true, Value: round(i, f.Value), Small: f.Small, Unrecorded: f.Unrecorded, Open: f.Open, Partial: f.Partial}
}

// round returns a value of i with only the digits that a page prints.
func round(i indicator.Indicator, value float64) float64 {
	scale := math.Pow10(i.Decimals)
	return math.Round(value*scale) / scale
}

type tableKey struct {
	measure   string
	remainder int // see need
	months    report.Months
	part      int // nonzero for a breakdown of another table
}

// table returns the table that build makes, with its cells suppressed, and caches it.
func (f *Filter) table(key tableKey, build func() *Table) *Table {
	t := f.tables[key]
	if t != nil {
		return t
	}
	if kept := f.kept.get(key); kept.current {
		t = kept.Table
	} else {
		t = build()
		if f.kept.suppress(key, t); f.inner != nil {
			f.hideLikeInner(key, t)
		}
	}
	f.tables[key] = t
	return t
}

// sumsOf returns the counts of each part of the region, without person-years.
func (f *Filter) sumsOf(m report.Months) []*indicator.Sum {
	if f.sums[m] == nil {
		for _, p := range f.parts {
			f.sums[m] = append(f.sums[m], p.Counts(m.From, m.To))
		}
	}
	return f.sums[m]
}

// PartCount returns the numerator of i for a part of the region, even if it is hidden.
func (f *Filter) PartCount(i indicator.Indicator, p indicator.Place, m report.Months) int {
	if row := f.rows[p.Code]; row > 0 {
		return i.Of(f.sumsOf(m)[row-1]).Count
	}
	return i.Of(p.Counts(m.From, m.To)).Count
}

// hideLikeOpenData hides the cells of a measure that the open data of a year hide. The measure
// is at position term on axis 2 of t.
func (f *Filter) hideLikeOpenData(t *Table, year int, measure string, term int) {
	if f.openData == nil {
		return
	}
	keys, ok := f.hidden[year]
	if !ok {
		var err error
		keys, err = f.openData(year)
		f.hidden[year], f.err = keys, cmp.Or(f.err, err)
	}
	for k := range keys {
		if row, ok := f.rows[k.Place]; ok && k.Measure == measure {
			t.state[t.index(Cell{row, k.Sex, term + k.Age})] = hidden
		}
	}
}

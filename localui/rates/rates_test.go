package rates

import (
	"math"
	"testing"

	"tramxa/appliance/population"
	"tramxa/appliance/reporting/coverage"
	"tramxa/appliance/reporting/disclosure"
	"tramxa/appliance/reporting/indicator"
	"tramxa/appliance/reporting/report"
)

var today = population.Date{Year: 2027, Month: 1, Day: 20}

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

func months(text string) report.Months { return must(report.ParseMonths(text)) }

func named(code string) indicator.Indicator {
	i, _ := indicator.ByCode(code)
	return i
}

// form returns the form of a period with the given rows, by formula. Its other rows are blank.
func form(t *testing.T, period string, rows map[string]report.Row) *report.Report {
	t.Helper()
	m := months(period)
	r := report.Missing(must(report.LayoutInForce(must(report.Layouts()), m.TotalsForm(), m.To)), m)
	r.NoData = false
	for n, e := range r.Rows {
		if row, ok := rows[e.Formula]; ok {
			row.ID, row.Formula = e.ID, e.Formula
			r.Rows[n] = row
		}
	}
	return r
}

// paperRows returns a complete commune that has only a form on paper.
func paperRows(t *testing.T, code, period string, rows map[string]report.Row) Part {
	t.Helper()
	r := form(t, period, rows)
	r.NoData = true
	for n := range r.Rows {
		r.Rows[n].Paper = r.Rows[n].Value
	}
	return Part{Code: code, Report: r, Complete: true, Paper: true}
}

type totals map[string]int

func paper(t *testing.T, code, period string, values totals) Part {
	t.Helper()
	rows := make(map[string]report.Row)
	for formula, n := range values {
		rows[formula] = report.Row{Value: n}
	}
	return paperRows(t, code, period, rows)
}

// book returns a book of women of 30 that has closed 2026. fill sets the events of the months 1 to 12.
func book(persons int32, fill func(m *indicator.Month, month int)) indicator.Book {
	year := months("2026")
	list := make([]indicator.Month, 14)
	for n := range list {
		list[n].Persons[population.Female][30] = persons
		if 1 <= n && n <= 12 {
			fill(&list[n], n)
		}
	}
	return indicator.Book{Series: indicator.Series{First: year.From - 1, Months: list},
		Span: coverage.Span{Opened: (year.From - 1).First(), Last: year.To, Closed: year.To, Today: today}}
}

// forms holds the parts of each period.
type forms map[string][]Part

func territory(all forms, books map[string]indicator.Book) *Territory {
	return &Territory{Today: today, Parts: func(m report.Months) []Part { return all[m.String()] },
		Books: func(code string, m report.Months) *indicator.Sum {
			var list []indicator.Book
			for c, b := range books {
				if code == "" || code == c {
					list = append(list, b)
				}
			}
			return indicator.NewPlace(code, "", today, list...).Sum(m.From, m.To)
		}}
}

func TestCrudeRates(t *testing.T) {
	one := func(period string, values totals) []Part { return []Part{paper(t, "A", period, values)} }
	twoQuarters := paperRows(t, "A", "2026", map[string]report.Row{"births": {Value: 181, Incomplete: true}})
	twoQuarters.Complete = false
	group := func(parts []Part, complete bool) []Part {
		parts[0].Group, parts[0].Complete = true, complete
		return parts
	}
	for _, c := range []struct {
		name, code, period string
		forms              forms
		want               float64 // 0 if unknown
	}{
		{"only the end is known", "birth_rate", "2026", forms{"2026": one("2026", totals{"end": 30000, "births": 390})}, 13},
		{"the balance gives the start", "natural_increase", "2026",
			forms{"2026": one("2026", totals{"end": 10500, "births": 200, "deaths": 50, "arrivals": 900, "departures": 50})}, 15},
		{"the quarter before gives the start", "death_rate", "2026-Q2",
			forms{"2026-Q1": one("2026-Q1", totals{"end": 36000}), "2026-Q2": one("2026-Q2", totals{"end": 37000, "deaths": 91})}, 10},
		{"the quarter before had one hamlet", "death_rate", "2026-Q2",
			forms{"2026-Q1": one("2026-Q1", totals{"end": 900}), "2026-Q2": one("2026-Q2", totals{"end": 36500, "deaths": 91})}, 10},
		{"a month", "birth_rate", "2026-04", forms{"2026-04": one("2026-04", totals{"births": 45}),
			"2026-Q1": one("2026-Q1", totals{"end": 36500}), "2026-Q2": one("2026-Q2", totals{"end": 40000})}, 15},
		{"a month without any population", "birth_rate", "2026-04", forms{"2026-04": one("2026-04", totals{"births": 45})}, 0},
		{"a province's month, whose quarter lacks communes", "birth_rate", "2026-04",
			forms{"2026-04": group(one("2026-04", totals{"births": 45}), true), "2026-Q1": group(one("2026-Q1", totals{"end": 9000}), false)}, 0},
		{"a year with two quarters", "birth_rate", "2026", forms{"2026": {twoQuarters},
			"2026-Q1": one("2026-Q1", totals{"end": 36500, "births": 90}), "2026-Q2": one("2026-Q2", totals{"end": 36500, "births": 91})}, 10},
		{"a commune without deaths", "death_rate", "2026",
			forms{"2026": {paper(t, "A", "2026", totals{"end": 10000, "deaths": 60}), paper(t, "B", "2026", totals{"end": 50000, "births": 700})}}, 6},
		{"a commune without a population", "birth_rate", "2026",
			forms{"2026": {paper(t, "A", "2026", totals{"end": 10000, "births": 140}), paper(t, "B", "2026", totals{"births": 700})}}, 14},
	} {
		got := territory(c.forms, nil).Of(named(c.code), "", months(c.period))
		if math.Abs(got.Value-c.want) > 1e-9 || got.Known != (c.want != 0) {
			t.Errorf("%s: got %v (known: %t), want %v", c.name, got.Value, got.Known, c.want)
		}
	}
}

// The book has 300 persons and 12 births.
func TestFewBooksAreNoHeadline(t *testing.T) {
	books := map[string]indicator.Book{"A": book(300, func(m *indicator.Month, _ int) { m.Events[indicator.Births], m.Mothers[6] = 1, 1 })}
	own := Part{Code: "A", Complete: true, Report: form(t, "2026", map[string]report.Row{"end": {Value: 300}, "births": {Value: 12}})}
	for _, c := range []struct {
		other     totals
		birthRate float64
		minor     bool
	}{
		{totals{"end": 30000, "births": 390}, 13.27, true},
		{totals{"end": 301, "births": 0}, 19.97, true},
		{totals{"end": 300, "births": 0}, 20, false},
		{totals{"births": 390}, 40, true},
	} {
		land := territory(forms{"2026": {own, paper(t, "B", "2026", c.other)}}, books)
		rate := land.Of(named("birth_rate"), "", months("2026"))
		if math.Abs(rate.Value-c.birthRate) > .005 || rate.Minor != (c.other["end"] == 0) {
			t.Errorf("beside %v: got the birth rate %+v, want %v", c.other, rate, c.birthRate)
		}
		if got := land.Of(named("fertility"), "", months("2026")); !got.Known || got.Minor != c.minor {
			t.Errorf("beside %v: got the fertility %+v, want Minor = %t", c.other, got, c.minor)
		}
		if land.Of(named("fertility"), "A", months("2026")).Minor {
			t.Errorf("beside %v: got a minor figure for the commune of the book, want none", c.other)
		}
		if got := land.FewBooks("", months("2026-02..2027-01")); got != c.minor {
			t.Errorf("beside %v: got FewBooks = %t for a range, want %t", c.other, got, c.minor)
		}
	}
}

func TestDisclosedRate(t *testing.T) {
	i := named("birth_rate")
	land := territory(forms{"2026": {paper(t, "A", "2026", totals{"end": 1000, "births": 7}), paper(t, "B", "2026", totals{"end": 1000, "births": 14})}}, nil)
	for _, c := range []struct {
		code  string
		level disclosure.Level
		want  int // 0 if hidden
	}{{"A", disclosure.Commune, 0}, {"B", disclosure.Commune, 15}, {"", disclosure.Province, 21}} {
		got := land.Of(i, c.code, months("2026")).Disclosed(i, disclosure.Public, c.level)
		if got.Count != c.want || got.Hidden != (c.want == 0) {
			t.Errorf("%q: got %+v, want %d births", c.code, got, c.want)
		}
	}
}

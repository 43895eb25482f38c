package report_test

import (
	"fmt"
	"os"
	"slices"
	"testing"

	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/appliance/reporting/report"
	"tramxa/appliance/synthetic"
)

// TestFormsMatchOracle compares every row of the three forms, for each month, quarter and the
// year, with an independent count of the entries that uses neither the register nor the
// formulas (paper, oracleRows).
func TestFormsMatchOracle(t *testing.T) {
	seeds, communes := 3, []synthetic.Options{}
	if os.Getenv("TRAMXA_LONG") == "1" {
		seeds, communes = 30, append(communes, synthetic.Options{Persons: 27_000, Errors: synthetic.TypicalErrorRates()})
	}
	for seed := range seeds {
		o := synthetic.Options{Seed: int64(seed + 1), Persons: 2000, Flavour: synthetic.Region(seed % 3)}
		if seed > 0 {
			o.Errors = synthetic.TypicalErrorRates()
		}
		communes = append(communes, o)
	}
	some := make(map[formLine]bool) // lines that had a number
	for _, o := range communes {
		t.Run(fmt.Sprintf("%d persons, seed %d", o.Persons, o.Seed), func(t *testing.T) {
			o.Mint, o.Start = mint, day("2025-12-01") // so that some are married for over a year at the end
			entries, want := countedByHand(synthetic.New(o))
			b := newBook(t, 7)
			b.write(entries...)
			b.view(func(v *register.View) { compareLines(t, v, want, some) })
		})
	}
	for form, lines := range oracleRows {
		for code := range lines {
			if !some[formLine{form, code}] {
				t.Errorf("%s line %s was 0 all the time: it is not tested", form, code)
			}
		}
	}
}

// formLine names a line of a form.
type formLine struct{ form, code string }

// counts holds the rows of a form for a range of months.
type counts struct {
	form   string
	months report.Months
	lines  map[string]int
}

// countedByHand returns a commune's entries up to January 2027, and the expected rows of every
// form of 2026 as of the end of its months.
func countedByHand(c *synthetic.Commune) (all []population.Entry, want []counts) {
	p := newPaper()
	write := func(list ...population.Entry) {
		for _, e := range list {
			p.write(e)
		}
		all = append(all, list...)
	}
	write(c.SetupEntries()...)
	for _, h := range c.Households {
		write(h)
	}
	write(c.ContraceptionEntries()...)
	rare := rareCases(c.Areas[0].ID)
	for per := population.PeriodOf(c.Options().Start); per <= month("2027-01"); per++ {
		for _, e := range append(c.GenerateMonth(per), c.HealthEvents(per)...) {
			write(e.Entry)
		}
		write(rare[per]...)
		write(manualFigures(c, per)...)
		for _, m := range []report.Months{{From: per, To: per}, report.QuarterOf(per), report.YearOf(per)} {
			if m.To == per && per.Year() == 2026 {
				want = append(want, counts{m.Form(), m, p.count(m)})
			}
		}
	}
	return all, want
}

// compareLines compares the reports with the expected rows, and records which rows were non-zero.
func compareLines(t *testing.T, v *register.View, want []counts, some map[formLine]bool) {
	t.Helper()
	for _, w := range want {
		r := compute(t, v, report.Options{From: w.months.From, To: w.months.To, Layout: w.form})
		counted := slices.DeleteFunc(r.Rows, func(row report.Row) bool { return row.Heading })
		if len(counted) != len(w.lines) {
			t.Errorf("%s has %d lines with numbers, the paper %d", w.form, len(counted), len(w.lines))
		}
		for _, row := range counted {
			n, ok := w.lines[row.Code]
			if !ok || n != row.Value {
				t.Errorf("%s %s line %s (%s): the report has %d, by hand it is %d", w.form, w.months, row.Code, row.En, row.Value, n)
			}
			if n != 0 {
				some[formLine{w.form, row.Code}] = true
			}
		}
	}
}

// manualFigures returns the figures that the office enters for a month. Posters and staff are
// entered only in March and September, and carry over.
func manualFigures(c *synthetic.Commune, per population.Period) (list []population.Entry) {
	give := func(e population.FiguresGiven, codes ...population.Code) {
		e.Period = per
		for _, what := range codes {
			e.Figures = append(e.Figures, population.Figure{What: what, Value: uint64(what)*10 + uint64(per.Month())})
		}
		list = append(list, e)
	}
	give(population.FiguresGiven{Target: true}, 1, 2, 9, 14) // what is to be reached is no line
	give(population.FiguresGiven{Hamlet: c.Areas[0].Hamlet}, 1)
	give(population.FiguresGiven{Hamlet: "Thôn khác"}, 1)
	give(population.FiguresGiven{}, 2, 3, 4, 5, 6, 7, 8, 10, 11, 13, 15, 21, 22, 23, 24)
	give(population.FiguresGiven{}, 14, 18) // if not typed for the quarter, they come from the assignments
	if per.Month() == 3 || per.Month() == 9 {
		give(population.FiguresGiven{}, 9, 12, 16, 17, 19, 20, 25)
	}
	return list
}

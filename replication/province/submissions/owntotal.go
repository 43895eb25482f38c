package submissions

import (
	"cmp"
	"context"
	"slices"

	"tramxa/appliance/population"
	"tramxa/appliance/reporting/coverage"
	"tramxa/appliance/reporting/report"
	"tramxa/appliance/reporting/summary"
	"tramxa/replication/province/paper"
)

// OwnTotal returns the total of the months m that the office has entered for its whole territory, or nil.
// It serves only comparisons: the office's sums never include it.
func OwnTotal(v View, m report.Months) (*report.Report, error) {
	forms, err1 := v.ownForms(m)
	if len(forms) == 0 {
		return nil, err1
	}
	adopted, err2 := v.layouts()
	layout, noForm := PaperLayout(adopted, m)
	if err := cmp.Or(err1, err2); err != nil || noForm != nil { // a period without a form has no total
		return nil, err
	}
	return addOwnForms(layout, m, forms), nil
}

// ReadOwnTotal is like [OwnTotal] for a caller that has a Source.
func ReadOwnTotal(ctx context.Context, s Source, m report.Months) (own *report.Report, err error) {
	err = s.View(ctx, func(v View) error {
		own, err = OwnTotal(v, m)
		return err
	})
	return own, err
}

// addOwnForms returns the rows for which forms cover all the months m, or nil if there are none.
func addOwnForms(layout report.Layout, m report.Months, forms []paper.Report) *report.Report {
	own, found := report.Missing(layout, m), false
	for i, isStock := range layout.Stocks() {
		row, span := &own.Rows[i], m
		if isStock {
			span.From = m.To
		}
		needsOwnForm := !isStock && countsCommunes(layout.Rows[i])
		rule := lineRule{stock: isStock, paper: func(f paper.Report) (int, bool) {
			n, ok := f.Totals[row.Formula]
			return n, ok && (f.Months() == m || !needsOwnForm)
		}}
		if c := rule.choose(territory{code: paper.Own, forms: forms}, span); c.onPaper && !c.lacking {
			row.Value, row.Paper, row.Blank = c.paper, c.paper, false
			found = true
		}
	}
	if !found {
		return nil
	}
	return own
}

func (v *provincesView) ownForms(m report.Months) ([]paper.Report, error) {
	if v.kind == coverage.Region {
		return nil, nil
	}
	return v.docs.forms(paper.Own, m)
}

func (r *districtReader) ownForms(report.Months) ([]paper.Report, error) { return nil, nil }

func (r *hubReader) ownForms(m report.Months) ([]paper.Report, error) {
	forms, err := r.forms(m)
	return slices.DeleteFunc(forms, func(f paper.Report) bool { return f.Commune != paper.Own }), err
}

func (r *provinceReader) ownForms(m report.Months) (list []paper.Report, _ error) {
	if r.head == nil {
		return nil, nil
	}
	for _, t := range r.head.OwnTotals {
		if m.From <= t.From && t.To <= m.To {
			list = append(list, paper.Report{Commune: paper.Own, From: t.From, To: t.To, Totals: t.Totals, Received: t.Received})
		}
	}
	return list, nil
}

// paperForms returns the province's paper reports for m and the periods within it, in the order of their keys: those
// that the nation has entered, and for other periods the own totals that its hub has sent.
func (r *provinceReader) paperForms(m report.Months) ([]paper.Report, error) {
	forms, err := r.docs.forms(r.Code, m)
	own, _ := r.ownForms(m) // never fails
	for _, f := range own {
		f.Commune = r.Code
		byKey := func(a, b paper.Report) int { return cmp.Or(cmp.Compare(a.To, b.To), cmp.Compare(a.From, b.From)) }
		if i, entered := slices.BinarySearchFunc(forms, f, byKey); !entered {
			forms = slices.Insert(forms, i, f)
		}
	}
	return forms, err
}

// ownTotalYears is the number of past years whose own totals a hub sends. It bounds the size of the newest summary.
const ownTotalYears = 5

// ownTotals returns the value of summary.Body.OwnTotals. It holds a total back until a year after its last month,
// when comparisons need it: in January, last year's total must not stand in for the reports that are due.
func (p *publication) ownTotals() (list []summary.OwnTotal, _ error) {
	now := population.PeriodOf(p.today)
	for month := population.MonthPeriod(now.Year()-ownTotalYears, 1); month <= now-12; month++ {
		for _, m := range paper.PeriodsEnding(month) {
			f, ok, err := paper.Get(p.r.v, paper.Own, m)
			if err != nil {
				return nil, err
			}
			if ok {
				list = append(list, summary.OwnTotal{From: f.From, To: f.To, Totals: f.Totals, Received: f.Received})
			}
		}
	}
	return list, nil
}

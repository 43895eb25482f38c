package narrative

import (
	"cmp"
	"context"
	"errors"
	"slices"

	"tramxa/appliance/population"
	"tramxa/appliance/reporting/indicator"
	"tramxa/appliance/reporting/report"
	"tramxa/localui/printout/document"
	"tramxa/localui/rates"
	"tramxa/localui/reports"
	"tramxa/replication/province/figures"
	"tramxa/replication/province/submissions"
	"tramxa/replication/province/yearplan"
)

// partsAnnex is the annex that lists all parts.
const partsAnnex = "Phụ lục II"

// A period is the draft of a report on some months.
type period struct {
	draft
	source submissions.Source
	query  submissions.Query
	today  population.Date
	sum    *submissions.Sum
	region *indicator.Region
	known  lines  // the lines of sum that have figures
	parts  string // the noun for the lines, such as "xã, phường"

	place     indicator.Place // the books of the lines
	sums      map[booksKey]*indicator.Sum
	rates     *rates.Territory
	standings map[string][]standing // by the indicator's code
	err       error                 // of reading another period for a rate

	compared  report.Months    // the months that are compared with the year before
	now, then lines            // the parts that are complete in both years, in the same order
	matched   *rates.Territory // of those parts

	plan         yearplan.Plan // zero if the territory cannot have one
	sinceJanuary lines         // set if plan has targets

	hasOwnTotal  bool // the office has entered its total of the year before
	usesOwnTotal bool // now holds the whole sum, and then that total
}

// Period drafts an office's report on the sum that q selects. Its errors are those of [submissions.Aggregate].
func Period(ctx context.Context, source submissions.Source, q submissions.Query, office string, today population.Date) (_ *document.Document, err error) {
	p := &period{source: source, query: q, today: today}
	if p.sum, err = p.read(ctx, q.Months, p.formOf(q.Months)); err != nil {
		return nil, err
	}
	if p.region, err = figures.ProvinceTotals(ctx, source, today, cmp.Or(q.Borders, q.Months.To.Last())); err != nil {
		return nil, err
	}
	if q.Months.From > population.PeriodOf(today) { // the books would give zeros for a period that has not begun
		p.sum = &submissions.Sum{Report: p.sum.Report, Lines: slices.Clone(p.sum.Lines)}
		for i := range p.sum.Lines {
			p.sum.Lines[i].Report = nil
		}
	}
	p.draft, p.parts = newDraft(office, p.region.Name, reports.Subject(q.Months)), p.sum.Cover.States.Level.Parts().Vi
	p.known = withFigures(p.sum.Lines)
	p.findBooks()
	if err := cmp.Or(p.readLastYear(ctx), p.readPlan(ctx)); err != nil {
		return nil, err
	}
	p.rates = p.territory(ctx, map[report.Months]lines{q.Months: p.sum.Lines})
	p.matched = p.territory(ctx, map[report.Months]lines{p.compared: p.now, reports.YearBefore(p.compared): p.then})
	p.judge()
	if p.sum.Cover.IsProvisional() {
		p.Remark = reports.Provisional
	}
	p.scope()
	p.results()
	p.Annexes = []document.Annex{p.formTable(), p.partsTable(), p.definitions()}
	if p.err != nil {
		return nil, p.err
	}
	return p.finish(), nil
}

// findBooks selects the books of the lines.
func (p *period) findBooks() {
	p.place, p.sums = p.region.Place, make(map[booksKey]*indicator.Sum)
	if len(p.query.Communes) > 0 {
		p.place = indicator.Merge(p.places(p.sum.Lines)...)
	}
}

// formOf returns the form to read for m. A half-year has no form of its own, and the monthly one has few rows.
func (p *period) formOf(m report.Months) string {
	if p.query.Form == "" && m.Form() == "" {
		return report.Form02DSX
	}
	return p.query.Form
}

// read returns the sum of the months m in a form. If the query names no form, it falls back to the usual one:
// summaries hold no other, and the quarterly and yearly forms begin in 2026.
func (p *period) read(ctx context.Context, m report.Months, form string) (*submissions.Sum, error) {
	q := p.query
	q.Months, q.Form = m, form
	sum, err := submissions.Aggregate(ctx, p.source, q)
	if form != p.query.Form && isUnavailable(err) {
		return p.read(ctx, m, p.query.Form)
	}
	return sum, err
}

func isUnavailable(err error) bool {
	return errors.Is(err, submissions.ErrNotSummarized) || errors.Is(err, report.ErrLayout)
}

// places returns the monthly totals of the lines.
func (p *period) places(list lines) []indicator.Place {
	return slices.DeleteFunc(slices.Clone(p.region.Parts), func(part indicator.Place) bool {
		return !slices.ContainsFunc(list, func(l submissions.Line) bool { return l.Code == part.Code })
	})
}

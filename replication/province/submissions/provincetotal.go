package submissions

import (
	"cmp"
	"slices"
	"strings"

	"tramxa/appliance/population"
	"tramxa/appliance/reporting/coverage"
	"tramxa/appliance/reporting/report"
	"tramxa/appliance/reporting/summary"
)

// A provinceTotal is a province's share of a sum.
type provinceTotal struct {
	report   *report.Report // nil if it is missing
	basis    coverage.Basis
	communes coverage.Counts
	first    population.Period // see Line
	closed   bool
	editions editionState // of its stations

	edition     int             // see Line
	provisional bool            // see Line
	received    population.Date // of the province's paper report for the whole period, if that is used
	paperUnused bool            // the province has paper reports, but the figures are its hub's
}

// hubTotal returns the province's share of a sum without the paper reports that the nation has entered.
func (r *provinceReader) hubTotal(layout report.Layout, q Query) (provinceTotal, error) {
	if q.Editions {
		if t, err := r.editionTotal(layout, q.Months); t.report != nil || err != nil {
			return t, err
		}
	}
	t, err := r.storedTotal(layout, q)
	_, isEarly := earlyLayout(layout.Form, q.Months)
	if t.report == nil && err == nil && (isLongTotal(layout, q.Months) || isEarly) {
		t, err = r.totalFromQuarters(layout, q)
	}
	t.provisional = q.Editions && t.report != nil
	return t, err
}

// isLongTotal reports whether l is the form of the official totals of six or nine months m.
func isLongTotal(l report.Layout, m report.Months) bool {
	return l.Form == m.TotalsForm() && l.Form != m.Form()
}

// editionTotal returns the province's latest edition of m. Its report is nil if there is none.
func (r *provinceReader) editionTotal(layout report.Layout, m report.Months) (provinceTotal, error) {
	list, _, err := r.editionsOf(m)
	if len(list) == 0 {
		return provinceTotal{}, err
	}
	e := list[len(list)-1]
	return provinceTotal{report: e.unpack(layout), basis: coverage.AsSigned, communes: e.States, first: e.First, closed: e.Closed, edition: e.Number}, nil
}

// unpack returns the edition's report, or nil if the nation lacks its values or they are inconsistent.
func (e keptEdition) unpack(layout report.Layout) *report.Report {
	r, err := e.Total.Unpack(layout)
	if err != nil || e.Total.Values == nil {
		return nil
	}
	return r
}

// editionsOf returns all editions of m that the nation knows, in the order of their arrival, and what the hub sends today.
func (r *provinceReader) editionsOf(m report.Months) (all []keptEdition, sent []summary.SentEdition, _ error) {
	s, err := r.total(m.To)
	if err != nil {
		return nil, nil, err
	}
	if s != nil {
		sent = slices.DeleteFunc(slices.Clone(s.Issued), func(e summary.SentEdition) bool { return e.Months() != m })
	}
	kept, err := r.docs.kept(r.Province, m)
	if err != nil {
		return nil, nil, err
	}
	return appendNew(kept, r.Province, m, sent), sent, nil
}

// storedTotal returns the sum that the hub has sent in the layout's form.
func (r *provinceReader) storedTotal(layout report.Layout, q Query) (t provinceTotal, err error) {
	m := q.Months
	c := &aggregator{v: communeView{r}, months: m, layout: layout}
	if err := c.findBooks(m.To.Last()); err != nil {
		return t, err
	}
	stored, err := r.sum(c)
	if err != nil {
		return t, err
	}
	if stored != nil {
		if sum, err := stored.Unpack(layout); err == nil { // an inconsistent sum is missing; it must not hide the others
			t.report, t.basis = sum, stored.Basis
		}
	}
	t.closed = t.report != nil
	signed := t.report != nil && t.basis != coverage.AsKnownNow
	withPaper, err := r.paperSum(c)
	if err != nil {
		return t, err
	}
	var paper paperLines
	if withPaper != nil && !q.NoPaper {
		if sum, err := withPaper.Unpack(layout); err == nil {
			t.report, t.basis, paper = sum, withPaper.Basis, withPaper.Lines
		}
	}
	for _, commune := range c.land.Communes {
		books := c.books[commune.Code]
		state := stateOf(books)
		if t.report == nil && state != coverage.NotJoined || paper.lacksPart(commune.Code, state) {
			state = coverage.Partial
		}
		t.communes.Add(state)
		if line, ok := paper[commune.Code]; ok {
			t.communes.AddPaper(state, 1, line.Complete)
		}
		for _, k := range books {
			// The hub counts a divided register, or another form, instead of using the signed report.
			if signed && layout.Form == k.months.Form() && c.land.Of(k.Station).Commune != "" {
				t.editions.add(k.Editions, k.months)
			}
		}
		if first, closed := reportedMonths(books); first != 0 {
			t.first, t.closed = min(cmp.Or(t.first, first), first), t.closed && closed
		}
	}
	t.closed = t.closed && t.first != 0
	return t, nil
}

// totalFromQuarters returns six or nine months of a hub up to 0.6.0, which sends them only in the monthly form.
// Any hub does so with its books before 2026. Its quarters supply the other rows, if those can be added over time.
func (r *provinceReader) totalFromQuarters(layout report.Layout, q Query) (provinceTotal, error) {
	monthly, err := summary.Period{Form: report.Form01DSX, Months: q.Months}.Layout(r.adopted)
	if err != nil {
		return provinceTotal{}, err
	}
	t, err := r.storedTotal(monthly, q)
	if t.report == nil || err != nil {
		return t, err
	}
	packed := report.Pack(t.report)
	if t.report, err = packed.Unpack(layout); err != nil {
		return provinceTotal{}, err
	}
	var quarters []*report.Report
	var last provinceTotal
	for _, m := range divide(q.Months) {
		if last, err = r.storedTotal(layout, Query{Months: m, NoPaper: q.NoPaper}); err != nil {
			return provinceTotal{}, err
		}
		quarters = append(quarters, cmp.Or(last.report, report.Missing(layout, m)))
	}
	// As at a hub, a commune on paper is complete only with the form of the last quarter.
	t.communes.PaperComplete = min(t.communes.PaperComplete, max(0, last.communes.Reported()-t.communes.Closed))
	for i, isStock := range layout.Stocks() {
		row := &t.report.Rows[i]
		switch {
		case !row.Blank:
		case isStock && row.ID == "start":
			*row = quarters[0].Rows[i]
		case isStock:
			*row = quarters[len(quarters)-1].Rows[i]
		case !countsCommunes(layout.Rows[i]) && !strings.Contains(row.ID, ".once"):
			lacking := false
			for _, quarter := range quarters {
				row.Add(&quarter.Rows[i])
				lacking = lacking || quarter.Rows[i].Blank
			}
			row.Incomplete = !row.Blank && (row.Incomplete || lacking)
		}
	}
	return t, nil
}

// countsCommunes reports whether a row counts communes, so that a sum over time would count some twice.
func countsCommunes(row report.LayoutRow) bool {
	return report.ManualFigure{Line: row}.CountsCommunes()
}

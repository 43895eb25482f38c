package submissions

import (
	"cmp"
	"slices"

	"tramxa/appliance/reporting/coverage"
	"tramxa/appliance/reporting/report"
	"tramxa/appliance/reporting/summary"
	"tramxa/replication/province/paper"
)

// totalOf returns the province's share of a sum, from its hub and from the paper reports that the nation has entered.
// For the period, and else for each quarter and month in it, it takes the first of these:
//
//  1. with q.Editions, the latest edition;
//  2. the hub's sum, if it is complete;
//  3. the paper reports;
//  4. the hub's incomplete sum.
func (r *provinceReader) totalOf(layout report.Layout, q Query) (provinceTotal, error) {
	fromHub, err := r.hubTotal(layout, q)
	if err != nil || q.NoPaper || !report.IsForm(layout.Form) {
		return fromHub, err
	}
	forms, err := r.paperForms(q.Months)
	if err != nil || len(forms) == 0 {
		return fromHub, err
	}
	s := spanSet{r: r, editions: q.Editions, fromHub: make(map[report.Months]provinceTotal)}
	if err := s.add(q.Months, fromHub); err != nil {
		return provinceTotal{}, err
	}
	if len(s.forms) == len(s.fromHub) {
		fromHub.paperUnused = true
		return fromHub, nil
	}
	return s.total(layout, q.Months, fromHub), nil
}

// coversProvince reports whether t is complete for the whole province.
func (r *provinceReader) coversProvince(t provinceTotal) bool {
	return t.communes.Reported() == t.communes.Total() && r.unlisted(t.communes) == 0
}

// coversMost reports whether t has figures of nine tenths of the province's communes.
func (r *provinceReader) coversMost(t provinceTotal) bool {
	return 10*t.communes.WithFigures() >= 9*max(1, t.communes.Total(), r.Communes)
}

// A spanSet holds the reports from which a period of a province on paper is added up.
type spanSet struct {
	r        *provinceReader
	editions bool           // see Query
	forms    []paper.Report // as in territory; a sum of the hub appears as a form too
	fromHub  map[report.Months]provinceTotal
}

// add chooses the reports for m, of which the hub has the sum t.
func (s *spanSet) add(m report.Months, t provinceTotal) error {
	forms, err := s.r.paperForms(m)
	if err != nil {
		return err
	}
	if t.report != nil && (len(forms) == 0 || t.edition > 0 || s.r.coversProvince(t)) {
		f := paper.Report{Commune: s.r.Code, From: m.From, To: m.To, Totals: make(map[string]int)}
		for _, row := range t.report.Rows {
			if !row.Heading && !row.Blank && !row.Unknown {
				f.Totals[row.Formula] = row.Value
			}
		}
		s.forms = append(s.forms, f)
		s.fromHub[m] = t
		return nil
	}
	if len(forms) == 0 || slices.ContainsFunc(forms, func(f paper.Report) bool { return f.Months() == m }) {
		s.forms = append(s.forms, forms...)
		return nil
	}
	for _, shorter := range divide(m) {
		layout, err := summary.Period{Months: shorter}.Layout(s.r.adopted)
		if err != nil {
			continue // no form existed yet, so there are no reports
		}
		t, err := s.r.hubTotal(layout, Query{Months: shorter, Editions: s.editions})
		if err == nil {
			err = s.add(shorter, t)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// total adds up the reports for m. As at a hub, the balance and the states of the communes stay those of the books.
func (s *spanSet) total(layout report.Layout, m report.Months, books provinceTotal) provinceTotal {
	sum := report.Missing(layout, m)
	if books.report != nil {
		rows := sum.Rows
		sum = new(*books.report)
		sum.Rows = rows
	}
	for i, isStock := range layout.Stocks() {
		if !sum.Rows[i].Heading {
			s.fill(&sum.Rows[i], layout.Rows[i], isStock, m)
		}
	}

	t := provinceTotal{report: sum, basis: coverage.AsSigned}
	filed := layout.Form != m.Form() // shorter forms lack rows of the period's own
	for _, f := range s.forms {
		span, isHubs := s.fromHub[f.Months()]
		filed = filed || f.Months() == m || isHubs && f.To == m.To
		t.provisional = t.provisional || span.provisional
		if isHubs && span.basis != coverage.AsSigned {
			t.basis = coverage.Mixed
		}
		if f.Months() == m {
			t.received = f.Received
		}
	}
	lacksMainRow := slices.ContainsFunc(sum.Rows, func(row report.Row) bool {
		return (row.Formula == "births" || row.Formula == "end") && (row.Blank || row.Incomplete)
	})

	c := books.communes
	c.NotJoined += max(0, cmp.Or(s.r.Communes, 1)-c.Total())
	c.Paper = c.Total()
	c.PaperOnly = c.NotJoined
	c.PaperProvinces = 1
	c.PaperProvinceCommunes = c.Total()
	c.PaperComplete = 0
	if filed && !lacksMainRow {
		c.PaperComplete = c.Total() - c.Closed
	}
	t.communes = c
	return t
}

// fill sets a blank row of the months m by the lineRule.
func (s *spanSet) fill(row *report.Row, line report.LayoutRow, isStock bool, m report.Months) {
	span := m
	if isStock {
		span.From = m.To
	}
	needsOwnForm := !isStock && countsCommunes(line)
	// add sums what value returns for each report that the rule chooses. The choice does not depend on value.
	add := func(value func(n int, hub provinceTotal) int) choice {
		rule := lineRule{stock: isStock, paper: func(f paper.Report) (int, bool) {
			n, ok := f.Totals[row.Formula]
			if !ok || needsOwnForm && f.Months() != m || row.Formula == "start" && f.From != m.From {
				return 0, false
			}
			hub := s.fromHub[f.Months()]
			if isStock && hub.report != nil && !s.r.coversMost(hub) { // a pilot's population does not fit the province's events
				return 0, false
			}
			return value(n, hub), true
		}}
		return rule.choose(territory{code: s.r.Code, forms: s.forms}, span)
	}
	all := add(func(n int, _ provinceTotal) int { return n })
	if !all.onPaper {
		return
	}
	row.Value = all.paper
	row.Paper = all.paper
	row.Blank = false
	row.Incomplete = all.lacking
	if len(s.fromHub) == 0 {
		return
	}
	row.Paper = add(func(n int, hub provinceTotal) int {
		if hub.report == nil {
			return n
		}
		known, _ := hub.report.Total(row.Formula)
		return known.Paper
	}).paper
	gaps := add(func(_ int, hub provinceTotal) int {
		if hub.report == nil {
			return 0
		}
		if known, _ := hub.report.Total(row.Formula); known.Incomplete || !s.r.coversProvince(hub) {
			return 1
		}
		return 0
	})
	row.Incomplete = row.Incomplete || gaps.paper > 0
}

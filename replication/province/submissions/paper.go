package submissions

import (
	"cmp"
	"slices"

	"tramxa/appliance/journal"
	"tramxa/appliance/reporting/coverage"
	"tramxa/appliance/reporting/report"
	"tramxa/appliance/reporting/summary"
	"tramxa/replication/province/borders"
	"tramxa/replication/province/paper"
)

// paperLines holds the communes that have figures from paper, by code.
type paperLines map[string]summary.PaperLine

func (r *districtReader) paper(*aggregator) (paperLines, error) { return nil, nil }

// paper returns the hub's results, because the nation has neither the forms nor a count of every span.
func (r *provinceReader) paper(c *aggregator) (paperLines, error) {
	sum, err := r.paperSum(c)
	if sum == nil {
		return nil, err
	}
	if c.ownBorders {
		if usual, err := r.Map(c.months.To.Last()); err != nil || usual.Stamp != c.land.Stamp {
			return nil, cmp.Or(err, ErrNotSummarized)
		}
	}
	lines := make(paperLines, len(sum.Lines))
	for code, line := range sum.Lines {
		line.LacksMainRows = !line.Complete && !line.Received.IsZero() && c.hasBlankMainRow(code, line)
		lines[code] = line
	}
	return lines, nil
}

// hasBlankMainRow reports whether the births or the population of a commune's line are blank.
func (c *aggregator) hasBlankMainRow(code string, line summary.PaperLine) bool {
	r := c.blankPart(code)
	if r.UnpackRows(line.Rows) != nil { // the sum reports the error
		return false
	}
	return slices.ContainsFunc(r.Rows, func(row report.Row) bool { return row.Blank && (row.Formula == "births" || row.Formula == "end") })
}

// paperSum returns the province's stored sum for c with its paper reports, or nil if it has none.
func (r *provinceReader) paperSum(c *aggregator) (*summary.PaperSum, error) {
	s, err := r.total(c.months.To)
	if s == nil {
		return nil, err
	}
	return s.FindPaper(c.layout.Form, c.months), nil
}

// paper reads the forms on every call and caches only counts of registers, so a correction shows at once.
func (r *hubReader) paper(c *aggregator) (paperLines, error) {
	if !report.IsForm(c.layout.Form) {
		return nil, nil
	}
	forms, err1 := r.forms(c.months)
	changes, err2 := r.Changes()
	parts, err3 := r.partCodes()
	if err := cmp.Or(err1, err2, err3); err != nil || len(forms)+len(parts) == 0 {
		return nil, err
	}
	done := slices.DeleteFunc(slices.Clone(changes), func(ch borders.Change) bool { return ch.Day.Days() > c.land.Day.Days() })
	b := territoryBuilder{forms: make(map[string][]paper.Report), areas: make(map[journal.Station]summary.Areas)}
	for _, f := range forms {
		// A form cannot be converted to earlier borders.
		commune, _, _ := paper.CutPart(f.Commune)
		altered := func(ch borders.Change) bool { return ch.Alters(commune) && ch.Day.Days() <= f.To.Last().Days() }
		if !slices.ContainsFunc(changes[len(done):], altered) {
			b.forms[f.Commune] = append(b.forms[f.Commune], f)
		}
	}
	lines := make(paperLines)
	for _, commune := range c.land.Communes {
		books := c.books[commune.Code]
		for _, k := range books {
			areas, err := r.areas(k)
			if err != nil {
				return nil, err
			}
			b.areas[k.Station] = areas
		}
		t := b.territory(commune.Code, done, books, c.months.To)
		var err error
		if t.parts, err = r.partsOf(t, parts, b.forms); err != nil {
			return nil, err
		}
		if t.parts != nil || t.hasFormOver(c.months) {
			if err := c.addPaperLine(lines, t, done); err != nil {
				return nil, err
			}
		}
	}
	return lines, nil
}

// forms returns the paper reports that end within m. A Publisher asks for each month many times.
func (r *hubReader) forms(m report.Months) (list []paper.Report, err error) {
	if r.papers == nil {
		r.papers = make(map[report.Months][]paper.Report)
	}
	for p := m.From; p <= m.To; p++ {
		month := report.Months{From: p, To: p}
		if _, ok := r.papers[month]; !ok {
			if r.papers[month], err = paper.List(r.v, month); err != nil {
				return nil, err
			}
		}
		list = append(list, r.papers[month]...)
	}
	return list, nil
}

// addPaperLine applies the lineRule to each row of a commune, and adds the result to lines if it uses a form
// or lacks that of a part.
func (c *aggregator) addPaperLine(lines paperLines, t territory, changes []borders.Change) error {
	parts, _, err := c.parts(t.code)
	if err != nil {
		return err
	}
	books, err := report.RollUp(append(parts, c.blankPart(t.code)))
	if err != nil {
		return err
	}
	rowOf := func(k source, code string, i int) report.Row {
		r, failed := c.count(k, code)
		err = cmp.Or(err, failed)
		if r == nil {
			return report.Row{Blank: true}
		}
		return r.Rows[i]
	}
	last, stocks := report.Months{From: c.months.To, To: c.months.To}, c.layout.Stocks()
	used := false
	for i := range books.Rows {
		row, span := &books.Rows[i], c.months
		if row.Heading {
			continue
		}
		rule := lineRule{stock: stocks[i], typed: c.layout.Rows[i].Measure() == report.Figure}
		if rule.stock {
			span = last
		}
		share := func(k source, code string) report.Row {
			if rule.stock {
				k.months.From = max(c.months.From, k.station.From) // the period's report is already counted
			}
			return rowOf(k, code, i)
		}
		rule.book = func(k source) report.Row { return share(k, t.code) }
		rule.shift = func(k source) int {
			return c.splitShift(changes, k, t.code, func(k source, code string) int { return share(k, code).Value })
		}
		rule.paper = func(f paper.Report) (int, bool) {
			n, ok := f.Totals[row.Formula]
			return n, ok && (row.Formula != "start" || f.From == c.months.From)
		}
		chosen := rule.choose(t, span)
		if chosen.onPaper {
			row.UsePaper(chosen.paper, chosen.replaced)
			row.Incomplete, used = false, true
		}
		row.Incomplete = !row.Blank && (row.Incomplete || chosen.lacking)
		used = used || chosen.partLacking
	}
	if !used {
		return err
	}

	// A blank cell makes the commune incomplete only in the rows of births and population. The commune needs births
	// for each month, and the period's own form unless its book has closed the last month: shorter forms have fewer rows.
	births := max(0, slices.IndexFunc(books.Rows, func(r report.Row) bool { return r.Formula == "births" }))
	rule := lineRule{paper: func(f paper.Report) (int, bool) { return 0, !c.lacksRow(f, "births") }}
	rule.book = func(k source) report.Row {
		row := rowOf(k, t.code, births)
		return report.Row{Blank: row.Blank, Carried: row.Carried, Incomplete: row.Incomplete && k.Span.First() > k.months.From}
	}
	months := rule.choose(t, c.months)
	rule.paper = func(paper.Report) (int, bool) { return 0, true }
	anyForms := rule.choose(t, c.months)

	isOwn := func(f paper.Report) bool { return f.Months() == c.months || c.layout.Form != c.months.Form() }
	rule.stock = true
	rule.paper = func(f paper.Report) (int, bool) { return 0, isOwn(f) }
	ownForm := rule.choose(t, last)
	rule.paper = func(f paper.Report) (int, bool) {
		isShorterMonth := f.From == f.To && f.Months() != c.months // its form has no population
		return 0, isOwn(f) && (isShorterMonth || !c.lacksRow(f, "end"))
	}
	end := rule.choose(t, last)
	line := summary.PaperLine{Complete: !months.pending && !end.pending, Received: ownForm.received, Rows: report.PackRows(books.Rows)}
	line.LacksMainRows = !line.Complete && !anyForms.pending && !ownForm.pending
	line.Complete = line.Complete && !isDoubted(t.books)
	lines[t.code] = line
	return err
}

// lacksRow reports whether the sum has a row with the formula, and f has no value for it.
func (c *aggregator) lacksRow(f paper.Report, formula string) bool {
	_, filled := f.Totals[formula]
	return !filled && slices.ContainsFunc(c.layout.Rows, func(r report.LayoutRow) bool { return r.Formula == formula })
}

// blankPart returns a report of a commune that has no figures and belongs to no station.
func (c *aggregator) blankPart(code string) *report.Report {
	if c.blank == nil {
		c.blank = report.Missing(c.layout, c.months)
	}
	r := *c.blank
	r.Unit = code
	return &r
}

// withPaper returns a commune's reports with the rows of line instead of the registers'. The balances stay.
func (c *aggregator) withPaper(parts []*report.Report, code string, line summary.PaperLine) ([]*report.Report, error) {
	rows := c.blankPart(code)
	list := []*report.Report{rows}
	for _, p := range parts {
		balance := *p
		balance.Rows = c.blank.Rows
		list = append(list, &balance)
	}
	return list, rows.UnpackRows(line.Rows)
}

// lacksPart reports whether a commune's books are closed, but neither they nor paper have one of its parts.
func (lines paperLines) lacksPart(code string, books coverage.State) bool {
	line, ok := lines[code]
	return ok && !line.Complete && books == coverage.Closed
}

// notePaper records the paper reports of the communes in their states.
func notePaper(states []CommuneCoverage, lines paperLines) {
	for i := range states {
		if line, ok := lines[states[i].Code]; ok {
			states[i].paper, states[i].paperComplete = 1, line.Complete
			if lines.lacksPart(states[i].Code, states[i].State) {
				states[i].State, states[i].PartMissing = coverage.Partial, true
			}
		}
	}
}

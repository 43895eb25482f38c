package hubpages

import (
	"context"
	"errors"

	"tramxa/appliance/reporting/coverage"
	"tramxa/appliance/reporting/report"
	"tramxa/localui"
	"tramxa/replication/province/editions"
	"tramxa/replication/province/submissions"
)

// takeEditions makes a board of provinces or regions describe the sum that the nation would sign, so that the two
// agree. It returns that sum's lines by code. The counts of a row's communes stay those of today.
func takeEditions(ctx context.Context, s submissions.Source, b *submissions.Board) (map[string]submissions.Line, error) {
	sum, err := submissions.Aggregate(ctx, editions.Unsigned(s), submissions.Query{Months: b.Months})
	if errors.Is(err, report.ErrLayout) { // the period has no form, and so no editions
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	b.Cover = *sum.Cover
	lines := make(map[string]submissions.Line)
	for _, l := range sum.Lines {
		lines[l.Code] = l
	}
	for i := range b.Rows {
		row := &b.Rows[i]
		l := lines[row.Code]
		row.Coverage = sum.Cover.ByCommune[row.Code]
		row.State = stateInSum(row.State, l)
		if !l.Paper {
			row.Paper = nil
		} else if row.Paper == nil || l.Edition > 0 {
			row.Paper = new(submissions.PaperFiling)
		}
		if row.Paper != nil {
			row.Paper.Complete = l.Reported
		}
		if l.Edition > 0 {
			row.Overdue = row.OverdueCommunes > 0
			row.PaperDue = false
			row.PaperUnused = row.PaperUnused || row.Communes.PaperProvinces > 0
		}
	}
	return lines, nil
}

// stateInSum returns the state of the own report of a province or region whose communes are in state s.
func stateInSum(s submissions.State, l submissions.Line) submissions.State {
	switch {
	case l.Edition > 0:
		return submissions.Signed
	case s == submissions.Open || l.Communes.PaperProvinces > 0:
		return submissions.Open
	case l.Provisional || l.Report == nil:
		return submissions.Closed
	}
	return submissions.Signed // every province of the region has an edition
}

// An issuedLine is a province's signed report on the nation's board.
type issuedLine struct {
	submissions.ProvinceReport
	Prefix string // names the province and the period, where the row and the board do not
}

// A boardNote is a sentence on the board, with the changed rows that it shows on request.
type boardNote struct {
	Text string
	Rows []string
}

// notes describes what has happened since the first edition.
func (r issuedLine) notes(w localui.Localizer) (list []boardNote) {
	for i, e := range r.Editions {
		if i > 0 || e.Number > 1 {
			text := w.Text("due.province_reissued", "n", e.Number, "date", w.Date(e.Date))
			list = append(list, boardNote{Text: r.Prefix + text + " " + e.Reason})
		}
		if e.Changes != nil {
			list = append(list, boardNote{w.Text("due.rows_changed", "n", len(e.Changes)), changeTexts(w, e.Changes)})
		}
		if e.Lost {
			list = append(list, boardNote{Text: "⚠ " + r.Prefix + w.Text("due.edition_lost", "n", e.Number, "date", w.Date(e.Date))})
		}
	}
	if r.Differs != nil {
		list = append(list, boardNote{"⚠ " + r.Prefix + w.Text("due.live_differs", "n", len(r.Differs)), changeTexts(w, r.Differs)})
	}
	return list
}

// changeTexts returns a text for each row, such as "1. Tổng số trẻ sinh: 1.204 → 1.206".
func changeTexts(w localui.Localizer, rows []submissions.ChangedRow) (list []string) {
	number := func(n *int) string {
		if n == nil {
			return "?"
		}
		return w.Num(*n)
	}
	for _, row := range rows {
		list = append(list, row.Code+". "+row.In(w.Lang)+": "+number(row.Before)+" → "+number(row.After))
	}
	return list
}

// describeEditions adds to the line of a province or region what the provinces have signed. inSum is the row's
// result of takeEditions. A province's signing replaces the tag of its communes.
func (l *dueLine) describeEditions(w localui.Localizer, b *submissions.Board, row submissions.Row, inSum submissions.Line) {
	ofRegion := b.Cover.States.Level == coverage.Regions
	for _, r := range row.Issued {
		line := issuedLine{ProvinceReport: r}
		if ofRegion {
			line.Prefix = r.Name + ": "
		}
		if r.Months != b.Months {
			line.Prefix += w.PeriodName(r.Months) + ": "
		}
		l.Issued = append(l.Issued, line)
		l.Reissues = append(l.Reissues, line.notes(w)...)
	}
	switch {
	case inSum.Edition > 0:
		l.Tag = localui.CheckResult{}
		l.Partial = false // the edition's tag says so
	case inSum.Provisional && !ofRegion && inSum.Communes.PaperProvinces == 0:
		l.Tag = monthTag(w, submissions.Closed, row.Overdue, false)
		l.Tag.Text = w.Text("due.province_unsigned")
	}
}

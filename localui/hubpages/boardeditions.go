package hubpages

import (
	"tramxa/appliance/reporting/coverage"
	"tramxa/localui"
	"tramxa/replication/province/submissions"
)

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

// describeEditions adds to the line of a province or region what the provinces have signed.
func (l *dueLine) describeEditions(w localui.Localizer, b *submissions.Board, row submissions.Row) {
	ofRegion := b.Cover.States.Level == coverage.Regions
	signed := false
	for _, r := range row.Issued {
		line := issuedLine{ProvinceReport: r}
		if ofRegion {
			line.Prefix = r.Name + ": "
		}
		if r.Months == b.Months {
			signed = true
		} else {
			line.Prefix += w.PeriodName(r.Months) + ": "
		}
		l.Issued = append(l.Issued, line)
		l.Reissues = append(l.Reissues, line.notes(w)...)
	}
	c := row.Communes
	l.Unsigned = !signed && !ofRegion && c.PaperProvinces == 0 && c.WithFigures() > 0
}

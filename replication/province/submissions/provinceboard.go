package submissions

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"tramxa/appliance/population"
	"tramxa/appliance/reporting/calendar"
	"tramxa/appliance/reporting/coverage"
	"tramxa/appliance/reporting/report"
	"tramxa/appliance/reporting/summary"
)

// board gives each part the state of its slowest commune that has a book. Each province has its own deadline;
// that of the board is the latest.
func (v *provincesView) board(ctx context.Context, m report.Months, now time.Time) (*Board, error) {
	b, states, month := newBoard(m, now), v.newStates(), m.To
	forms, err := v.docs.forms("", m)
	if err != nil {
		return nil, err
	}
	for i, part := range v.parts {
		var received population.Date
		row := Row{Unit: part.Unit, State: Signed, Reasons: []Reason{}, Stations: []Station{}}
		for _, p := range part.provinces {
			inner, err1 := communeView{p}.board(ctx, m, now)
			onPaper, err2 := p.paperTotal(m)
			if err := cmp.Or(err1, err2, row.addIssued(p, m)); err != nil {
				return nil, fmt.Errorf("province %s: %w", p.Code, err)
			}
			if p.head != nil && (b.Month == 0 || inner.Due.Days() > b.Due.Days()) {
				b.Deadline = inner.Deadline
			}
			own := provinceRow(p, inner, now)
			if len(forms) > 0 {
				own.notePaper(p, inner, onPaper)
			}
			row.merge(own)
			communes := inner.Cover.States
			if onPaper.communes.PaperProvinces > 0 {
				communes = onPaper.communes
			}
			states[i].count(p, communes)
			if v.kind != coverage.Regions {
				received = onPaper.received
			}
		}
		if len(part.provinces) == 0 {
			row.State = Open
		}
		slices.Sort(row.Reasons)
		row.Reasons, row.Coverage, row.Communes = slices.Compact(row.Reasons), states[i].State, states[i].Communes
		if states[i].paper > 0 {
			row.Paper = &PaperFiling{Complete: states[i].reported(), Received: received}
		}
		b.add(row)
	}
	if b.Month == 0 {
		b.Deadline = Deadline{month, defaultDue.Days, calendar.Calendar{}.After(month.Last(), defaultDue.Days)}
	}
	b.Cover = coverOf(v.kind, v.land(month.Last()), states, nil)
	return b, nil
}

// provinceRow condenses the board of a province's hub.
func provinceRow(p *provinceReader, b *Board, now time.Time) (row Row) {
	state, started := Signed, false
	for i := range b.Rows {
		c := &b.Rows[i]
		if c.Overdue && (c.PaperDue || c.Coverage != coverage.NotJoined) {
			row.OverdueCommunes++
		}
		if c.Coverage == coverage.NotJoined {
			continue
		}
		row.EditionDue = row.EditionDue || c.EditionDue
		row.EditionUnknown = row.EditionUnknown || c.EditionUnknown
		state = slowest(state, c.State)
		started = true
		if c.State == Signed {
			row.Signed++
		} else if c.Late {
			row.LateCommunes++
		}
	}
	if !started {
		state = Open
	}
	isAwaited := func(c Row) bool { return c.Paper == nil || c.Overdue } // an incomplete form has arrived too
	allIn := b.Cover.Communes > 0 && (b.Cover.Reported() == b.Cover.Communes || !slices.ContainsFunc(b.Rows, isAwaited))
	overdueUnstarted := !started && b.Overdue() // no commune has joined, and the deadline has passed
	row.State = state
	row.Late = row.LateCommunes > 0 || overdueUnstarted
	row.Overdue = row.OverdueCommunes > 0 || overdueUnstarted && !allIn
	row.Outstanding = b.Outstanding
	switch {
	case p.Reason != "":
		row.Reasons = append(row.Reasons, p.Reason)
	case p.head == nil:
		row.Reasons = append(row.Reasons, NoSummaries)
	case !p.Contact.IsZero() && isSilent(p.Contact.Unix(), p.calendar, now):
		row.Reasons = append(row.Reasons, Silent)
	}
	if !p.Contact.IsZero() {
		row.Heard = p.Contact.UTC()
	}
	return row
}

// paperTotal returns the province's share of the sum of a board's period, or zero if it has no paper reports then.
func (r *provinceReader) paperTotal(m report.Months) (provinceTotal, error) {
	forms, err := r.paperForms(m)
	if len(forms) == 0 {
		return provinceTotal{}, err
	}
	layout, err := summary.Period{Months: m}.Layout(r.adopted)
	if err != nil {
		return provinceTotal{}, err
	}
	return r.totalOf(layout, Query{Months: m})
}

// notePaper corrects the row of one province for the paper reports that the nation takes. t is its paperTotal,
// and b the board of its hub.
func (row *Row) notePaper(p *provinceReader, b *Board, t provinceTotal) {
	onPaper := t.communes.PaperProvinces > 0
	filed := onPaper && t.communes.Reported() == t.communes.Total()
	row.PaperUnused = t.paperUnused
	row.PaperDue = !filed && b.Cover.States.WithFigures() == 0
	if filed || !t.received.IsZero() {
		row.Overdue = row.OverdueCommunes > 0
	}
	if p.Contact.IsZero() { // a province on paper needs no hub
		row.Reasons = slices.DeleteFunc(row.Reasons, func(why Reason) bool { return why == NoSummaries })
	}
}

// merge adds the row of one province to that of its region, or to its own empty row.
func (row *Row) merge(o Row) {
	row.State = slowest(row.State, o.State)
	row.Late = row.Late || o.Late
	row.Overdue = row.Overdue || o.Overdue
	row.PaperDue = row.PaperDue || o.PaperDue
	row.PaperUnused = row.PaperUnused || o.PaperUnused
	row.EditionDue = row.EditionDue || o.EditionDue
	row.EditionUnknown = row.EditionUnknown || o.EditionUnknown
	row.Signed += o.Signed
	row.LateCommunes += o.LateCommunes
	row.OverdueCommunes += o.OverdueCommunes
	row.Reasons = append(row.Reasons, o.Reasons...)
	row.Outstanding = mergeOutstanding(row.Outstanding, o.Outstanding, false)
	if !o.Heard.IsZero() && (row.Heard.IsZero() || o.Heard.Before(row.Heard)) {
		row.Heard = o.Heard
	}
}

package paperentry

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"maps"
	"slices"

	"tramxa/appliance/lib/i18n"
	"tramxa/appliance/reporting/formtotals"
	"tramxa/appliance/reporting/report"
	"tramxa/replication/docstore"
	"tramxa/replication/province/paper"
	"tramxa/replication/province/staff"
)

// A Recheck is the question about a saved running total whose earlier months have changed.
// It is derived from the stored reports, so it appears whatever changed them.
type Recheck struct {
	Commune string `json:"commune"`
	Period  string `json:"period"`
	i18n.Text
	Missing bool   `json:"missing,omitempty"` // an earlier month has no report, so nothing can be subtracted
	Token   string `json:"-"`                 // identifies this question
}

// recheck returns the question about a stored report, and the draft that subtracts its earlier months again.
// The draft is nil if there is no question.
func (p *province) recheck(ctx context.Context, code string, m report.Months) (Recheck, *draft) {
	r := p.latest(code, m)
	if r.Running == nil {
		return Recheck{}, nil
	}
	layout, _ := p.layout(m) // a stored report has a form
	diff := p.savedDifference(ctx, code, m, layout, r.Running)
	if maps.Equal(diff.Totals, r.Running.Difference) {
		return Recheck{}, nil
	}
	c, _ := p.commune(code, m) // a commune that has left the list keeps its code
	d := &draft{Result: Result{File: r.File, Commune: c.Unit, Period: m.String(), Months: m}, layout: layout, old: p.stored(code, m), totals: make(map[string]int)}
	d.running = &paper.Running{Since: r.Running.Since, Totals: r.Running.Totals, Difference: diff.Totals, Corrected: r.Running.Corrected}
	for _, row := range layout.Rows {
		was, had := r.Running.Difference[row.Formula]
		n, ok := diff.Totals[row.Formula]
		if n == was && ok == had { // a typed correction of the row stays
			n, ok = r.Totals[row.Formula]
		}
		if ok {
			d.totals[row.Formula] = n
		}
	}
	if maps.Equal(d.totals, r.Totals) {
		return Recheck{}, nil
	}
	q := Recheck{Commune: code, Period: d.Period, Missing: diff.Missing != nil}
	var text i18n.Text
	if q.Missing {
		text = diff.Questions[0].Text
	} else {
		text = i18n.Sprintf("Kỳ trước đã đổi. Trừ lại số lũy kế? Các dòng sẽ đổi: %s.",
			"An earlier period has changed. Subtract it from the running total again? These rows would change: %s.", d.changes())
	}
	for _, question := range diff.Questions {
		if contradictsEarlier(question) {
			text = i18n.Sprintf("%s %s", "%s %s", text, question.Text)
		}
	}
	q.Text = i18n.Sprintf("%s, %s: %s", "%s, %s: %s", c.Title(), formtotals.PeriodName(m), text)
	q.Token = fmt.Sprintf("%.8x", sha256.Sum256([]byte(q.En)))
	return q, d
}

// correctedRunning returns the running totals of a report that the user types over, or nil if it has none.
// The correction neither raises a question about the report nor dismisses an open one.
func (p *province) correctedRunning(ctx context.Context, code string, m report.Months, l report.Layout) *paper.Running {
	saved := p.latest(code, m).Running
	if saved == nil {
		return nil
	}
	r := *saved
	r.Corrected = true
	if _, open := p.recheck(ctx, code, m); open == nil {
		r.Difference = p.savedDifference(ctx, code, m, l, saved).Totals
	}
	return &r
}

// Rechecks returns the open questions about the reports of the year of m, earliest first.
func Rechecks(ctx context.Context, o Office, m report.Months) (list []Recheck, _ error) {
	err := view(ctx, o, func(p *province) error {
		reports, err := paper.WithRunningTotals(p.v, m.To.Year())
		for _, r := range reports {
			if q, d := p.recheck(ctx, r.Commune, r.Months()); d != nil {
				list = append(list, q)
			}
		}
		return err
	})
	return list, err
}

// AddRechecks gives each line the open questions about its commune in the year of m.
func AddRechecks(ctx context.Context, o Office, m report.Months, lines []Line) error {
	list, err := Rechecks(ctx, o, m)
	for _, q := range list {
		if i := slices.IndexFunc(lines, func(l Line) bool { return l.Code == q.Commune }); i >= 0 {
			lines[i].Rechecks = append(lines[i].Rechecks, q)
		}
	}
	return err
}

// laterPeriods returns the periods that end after m in the same year.
func laterPeriods(m report.Months) (list []report.Months) {
	for month := m.To + 1; month <= report.YearOf(m.To).To; month++ {
		list = append(list, paper.PeriodsEnding(month)...)
	}
	return list
}

// warnOfRechecks adds to each saved draft the questions about its commune's later reports.
func warnOfRechecks(ctx context.Context, o Office, drafts []*draft) error {
	return view(ctx, o, func(p *province) error {
		seen := make(map[string]bool)
		for _, d := range drafts {
			for _, m := range laterPeriods(d.Months) {
				key := paper.Key(d.Commune.Code, m)
				if d.State != Saved || seen[key] {
					continue
				}
				seen[key] = true
				if q, again := p.recheck(ctx, d.Commune.Code, m); again != nil {
					d.Rechecks = append(d.Rechecks, q)
				}
			}
		}
		return nil
	})
}

var errNoRecheck = i18n.NewError("Câu hỏi này đã đổi hoặc đã được trả lời. Hãy xem lại.", "The report has no such question. See the list of paper reports.")

// AnswerRecheck subtracts the earlier months from a report's running totals again, or with keep accepts its
// saved values. confirm is a Recheck.Token or ConfirmAll.
func AnswerRecheck(ctx context.Context, o Office, by staff.Actor, code string, m report.Months, confirm string, keep bool) error {
	if err := mayEnter(by); err != nil {
		return err
	}
	var d *draft
	err := view(ctx, o, func(p *province) error {
		var q Recheck
		q, d = p.recheck(ctx, code, m)
		switch {
		case d == nil || confirm != q.Token && confirm != ConfirmAll:
			return errNoRecheck
		case q.Missing && !keep:
			return &i18n.Error{Text: q.Text}
		}
		return nil
	})
	if err != nil {
		return err
	}
	doc := d.old
	doc.Value.Running = d.running
	if keep {
		err = write(ctx, o, by, doc, "paper.keep", "")
	} else {
		doc.Value.Totals = d.totals
		err = write(ctx, o, by, doc, "paper.correct", d.changes())
	}
	if errors.Is(err, docstore.ErrStale) {
		return errNoRecheck
	}
	return err
}

package paperentry

import (
	"context"
	"maps"
	"slices"
	"strings"

	"tramxa/appliance/lib/i18n"
	"tramxa/appliance/reporting/formtotals"
	"tramxa/appliance/reporting/report"
	"tramxa/replication/province/paper"
)

// difference subtracts the commune's earlier months from the running totals that end with m.
func (p *province) difference(ctx context.Context, code string, m report.Months, l report.Layout, r *paper.Running) formtotals.Difference {
	before := m.Step(-1)
	last := p.latest(code, before)
	continues := last.Running != nil && last.Running.Since == r.Since && !last.Running.Corrected
	if continues && slices.Equal(p.predecessors(code, before.To, m.To), []string{code}) {
		// The last running total stands for all earlier months. Otherwise a cell that one month lacks
		// would be unknown for the rest of the year.
		return formtotals.Subtract(l.Rows, formtotals.Period{Months: m, Since: before.From}, r.Totals, func(earlier report.Months) map[string]int {
			if earlier != before {
				return nil
			}
			return last.Running.Totals
		})
	}
	return formtotals.Subtract(l.Rows, formtotals.Period{Months: m, Since: r.Since}, r.Totals, func(earlier report.Months) map[string]int {
		return p.knownTotals(ctx, code, earlier, m.To)
	})
}

// subtractEarlier replaces the running totals of d with those of its own period.
func (p *province) subtractEarlier(ctx context.Context, d *draft) {
	if d.since == 0 && d.runningAnswer == Yes && d.Months.From > report.YearOf(d.Months.To).From {
		d.warn("Bảng ghi là số của một kỳ, nên không trừ các kỳ trước. Nếu là số lũy kế, hãy ghi «Lũy kế» ở đầu cột.",
			"The sheet gives one period's values, so nothing is subtracted. If they are running totals, head their column with \"Lũy kế\".")
	}
	if d.since == 0 || d.runningAnswer == No || d.Hold == HoldUnfilled {
		return
	}
	d.running = &paper.Running{Since: d.since, Totals: d.totals}
	diff := p.difference(ctx, d.Commune.Code, d.Months, d.layout, d.running)
	if diff.Missing != nil && p.keepRunningSpan(d) {
		return
	}
	d.running.Difference = diff.Totals
	d.totals = diff.Totals
	d.Rows = len(d.totals)
	if diff.Missing != nil {
		d.Hold = HoldMissing
		d.refuse("", "%s", "%s", diff.Fault)
		return
	}
	if d.Rows == 0 { // no answer would leave anything to save
		d.Hold = HoldMissing
		d.refuse("", "Trừ các kỳ trước thì không còn số nào. Hãy hỏi lại %s.", "Each difference from the earlier periods is negative or unknown. Ask the %s.", p.sender())
		return
	}
	d.Subtracted = true
	if diff.Unknown != nil {
		d.warn("Dòng %s chưa rõ: kỳ trước không có số để trừ.", "Rows %s are unknown: an earlier report has no value to subtract.", strings.Join(diff.Unknown, ", "))
	}
	doubts := contradictions(d.layout, diff)
	if d.runningAnswer == Yes {
		d.Warnings = append(d.Warnings, doubts...)
	} else if doubts != nil {
		d.Hold = HoldNegative
		d.Questions = append(d.Questions, doubts...)
	}
	if d.unsure && d.runningAnswer == "" {
		d.Hold = HoldRunning
		d.ask("", "%s", "%s", formtotals.RunningQuestion)
	}
}

// contradictions returns the questions about a difference that no period can have.
func contradictions(l report.Layout, diff formtotals.Difference) (list []Finding) {
	if diff.Negative != nil {
		list = append(list, Finding{diff.Negative[0], diff.Question})
	}
	for _, e := range formtotals.CheckParts(l, diff.Totals) {
		list = append(list, Finding{e.Parts[0], i18n.Sprintf("Trừ các kỳ trước thì dòng %s là %d, lớn hơn dòng %s là %d. Có đúng không?",
			"Less the earlier periods, row %s is %d, more than row %s, which is %d. Is that right?", strings.Join(e.Parts, " + "), e.Sum, e.Whole, e.Total)})
	}
	return list
}

// keepsRunning reports whether d has no other running totals than the stored report.
func (d *draft) keepsRunning() bool {
	old := d.old.Value.Running
	return d.running == nil || old != nil && old.Since == d.running.Since && maps.Equal(old.Totals, d.running.Totals)
}

// awaitEarlier holds a ready running total back while a draft that was subtracted from it awaits an answer.
func (p *province) awaitEarlier(d *draft) {
	if d.State != Ready || d.running == nil {
		return
	}
	for month := d.running.Since; month < d.Months.From; month++ {
		for _, m := range paper.PeriodsEnding(month) {
			for _, code := range p.predecessors(d.Commune.Code, month, d.Months.To) {
				if earlier := p.drafts[paper.Key(code, m)]; earlier != nil && earlier.State == Unconfirmed {
					d.State = Unconfirmed
					d.Hold = HoldEarlier
					d.ask("", "Chờ xác nhận %s.", "The report of %s needs an answer first.", formtotals.PeriodName(m))
					return
				}
			}
		}
	}
}

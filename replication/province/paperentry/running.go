package paperentry

import (
	"context"
	"maps"
	"slices"
	"strings"

	"tramxa/appliance/reporting/formtotals"
	"tramxa/appliance/reporting/report"
	"tramxa/replication/province/paper"
)

// difference subtracts the commune's earlier months from running totals.
func (p *province) difference(ctx context.Context, code string, l report.Layout, period formtotals.Period, running map[string]int) formtotals.Difference {
	m := period.Months
	before := m.Step(-1)
	last := p.latest(code, before).Running
	continues := last != nil && last.Since == period.Since && !last.Corrected
	if !continues || !slices.Equal(p.predecessors(code, before.To, m.To), []string{code}) {
		return formtotals.Subtract(l, period, running, func(earlier report.Months) map[string]int {
			return p.knownTotals(ctx, code, earlier, m.To)
		})
	}

	// The last running total stands for all earlier months. Otherwise a cell that one month lacks
	// would be unknown for the rest of the year.
	period.Since = before.From
	return formtotals.Subtract(l, period, running, func(earlier report.Months) map[string]int {
		if earlier != before {
			return nil
		}
		return last.Totals
	})
}

// savedDifference is like difference, for the running totals of the saved report of m.
func (p *province) savedDifference(ctx context.Context, code string, m report.Months, l report.Layout, r *paper.Running) formtotals.Difference {
	return p.difference(ctx, code, l, formtotals.Period{Months: m, Since: r.Since}, r.Totals)
}

// period returns the time that the file's values cover.
func (d *draft) period() formtotals.Period {
	return formtotals.Period{Months: d.Months, Since: d.since, Unsure: d.unsure}
}

// subtractEarlier replaces the running totals of d with those of its own period.
func (p *province) subtractEarlier(ctx context.Context, d *draft) {
	beginsYear := d.Months.From <= report.YearOf(d.Months.To).From
	if d.since == 0 && d.runningAnswer == Yes && !beginsYear {
		d.warn("Bảng ghi là số của một kỳ, nên không trừ các kỳ trước. Nếu là số lũy kế, hãy ghi «Lũy kế» ở đầu cột.",
			"The sheet gives one period's values, so nothing is subtracted. If they are running totals, head their column with \"Lũy kế\".")
	}
	if d.since == 0 || d.runningAnswer == No || d.Hold == HoldUnfilled {
		return
	}

	diff := p.difference(ctx, d.Commune.Code, d.layout, d.period(), d.totals)
	if diff.Missing != nil && p.keepRunningSpan(d) {
		return
	}
	d.running = &paper.Running{Since: d.since, Totals: d.totals, Difference: diff.Totals}
	d.totals = diff.Totals
	d.Rows = len(d.totals)

	if diff.Missing == nil && d.Rows == 0 { // no answer would leave anything to save
		d.Hold = HoldMissing
		d.refuse("", "Trừ các kỳ trước thì không còn số nào. Hãy hỏi lại %s.", "Each difference from the earlier periods is negative or unknown. Ask the %s.", p.sender())
		return
	}

	d.Subtracted = diff.Missing == nil
	if diff.Unknown != nil {
		d.warn("Dòng %s chưa rõ: kỳ trước không có số để trừ.", "Rows %s are unknown: an earlier report has no value to subtract.", strings.Join(diff.Unknown, ", "))
	}
	for _, q := range diff.Questions {
		d.addQuestion(q)
	}
}

// contradictsEarlier reports whether q is about a difference that no period can have.
func contradictsEarlier(q formtotals.Question) bool {
	return q.Kind == formtotals.NegativeDifference || q.Kind == formtotals.PartExceedsWhole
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

package paperentry

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"strconv"
	"strings"

	"tramxa/appliance/lib/i18n"
	"tramxa/appliance/population"
	"tramxa/appliance/reporting/formtotals"
	"tramxa/appliance/reporting/report"
	"tramxa/replication/province/paper"
)

// askAboutValues compares the new values of d with each other and with the commune's other reports.
func (p *province) askAboutValues(ctx context.Context, d *draft) {
	if d.Hold == HoldUnfilled {
		return
	}
	code := d.Commune.Code
	totalsOf := func(m report.Months, asOf population.Period) map[string]int {
		return sumTotals(p.predecessors(code, m.To, asOf), func(code string) map[string]int { return p.latest(code, m).Totals })
	}
	prior := d.Months.Step(-1)
	stationTotals := sumTotals(p.predecessors(code, prior.To, d.Months.To), func(code string) map[string]int {
		return p.closedTotals(ctx, code, prior)
	})
	d.askAboutStored(p.sender())
	d.askAboutJumps(totalsOf, stationTotals)
	d.askAboutSums(totalsOf)

	// Ask whether the report is a copy of the prior one, by comparing the numbers that the commune wrote.
	// If those are running totals, d.totals are computed differences, which may repeat without any copying.
	// priorTotals then stays nil, so that Doubts does not compare them.
	var priorTotals map[string]int
	priorRunning := p.latest(code, prior).Running
	if d.running == nil {
		priorTotals = totalsOf(prior, d.Months.To)
	} else if priorRunning != nil && maps.Equal(priorRunning.Totals, d.running.Totals) {
		d.doubt("", i18n.Text{Vi: "Số lũy kế giống hệt kỳ trước. Có đúng không?", En: "The running totals equal the last period's. Is that right?"})
	}
	for _, doubt := range formtotals.Doubts(d.layout, d.totals, priorTotals) {
		d.doubt(doubt.Row, doubt.Text)
	}
}

// askAboutPeriod asks about a new report of an old period, because clerks reuse a file and forget its title.
func (p *province) askAboutPeriod(d *draft) {
	if d.old.Found() || d.backlog || d.Commune.Code == paper.Own {
		return
	}
	name := formtotals.PeriodName(d.Months)
	switch {
	case d.Months.To < population.PeriodOf(cmp.Or(d.received, p.today))-12:
		d.Stale = true
		d.doubt("", i18n.Sprintf("Kỳ %s đã qua hơn một năm. Có đúng kỳ không?", "%s ended over a year ago. Is the period right?", name))
	case d.Months.To < d.expected.To:
		d.Stale = true
		d.doubt("", i18n.Sprintf("Tệp ghi %s, không phải %s. Có đúng kỳ không?", "The file says %s, not %s. Is the period right?", name, formtotals.PeriodName(d.expected)))
	}
}

// expectPeriods gives each commune's latest draft of a form the period that most communes have sent.
// The period that the user is collecting counts as one commune's, so that a single file has a comparison.
func expectPeriods(drafts []*draft, collecting report.Months) {
	type series struct{ commune, form string }
	latest := make(map[series]*draft)
	for _, same := range byPeriod(drafts) {
		if d := same[0]; d.Hold != HoldUnfilled {
			latest[series{d.Commune.Code, d.Months.Form()}] = d
		}
	}
	votes := map[report.Months]int{collecting: 1}
	for _, d := range latest {
		votes[d.Months]++
	}
	for s, d := range latest {
		d.expected = d.Months
		for m, n := range votes {
			wins := n > votes[d.expected] || n == votes[d.expected] && m.To > d.expected.To
			if wins && m.Form() == s.form {
				d.expected = m
			}
		}
	}
}

func (d *draft) askAboutStored(sender i18n.Text) {
	switch {
	case !d.old.Found() || d.replaces:
	case d.old.Value.Withdrawn:
		d.ask("", "Báo cáo kỳ này của %s đã được rút. Nhập lại?", "The %s's report for this period was withdrawn. Enter it again?", sender)
	default:
		d.ask("", "Thay báo cáo đã lưu? Các dòng đổi: %s.", "Replace the saved report? These rows change: %s.", d.changes())
	}
}

// changes lists the rows that differ from the stored report, as in "[1] 12 → 13, [1.1] ? → 7".
func (d *draft) changes() string {
	var list []string
	for _, row := range d.layout.Rows {
		text := func(totals map[string]int) string {
			if n, ok := totals[row.Formula]; ok {
				return strconv.Itoa(n)
			}
			return "?"
		}
		if was, is := text(d.old.Value.Totals), text(d.totals); was != is {
			list = append(list, fmt.Sprintf("[%s] %s → %s", row.Code, was, is))
		}
	}
	return strings.Join(list, ", ")
}

// A totalsFunc returns a commune's paper totals for m, including those of the communes that merged into it
// between m and the end of the month asOf.
type totalsFunc func(m report.Months, asOf population.Period) map[string]int

// askAboutJumps compares each changed row with its latest value within a year. closed has the station's totals of
// the period before. Paper comes first, so that a lasting difference between the two is not asked about every time.
func (d *draft) askAboutJumps(totalsOf totalsFunc, closed map[string]int) {
	for _, row := range d.changedRows() {
		for _, m := range earlierPeriods(d.Months, row) {
			before, ok := totalsOf(m, d.Months.To)[row.Formula]
			if !ok && m == d.Months.Step(-1) {
				before, ok = closed[row.Formula]
			}
			if !ok {
				continue
			}
			if formtotals.IsJump(row, before, d.totals[row.Formula]) {
				d.ask(row.Code, "Dòng %s (%s) là %d, còn %s là %d. Có đúng không?", "Row %s (%s) is %d, but in %s it was %d. Is that right?",
					row.Code, i18n.Text{Vi: row.Vi, En: row.En}, d.totals[row.Formula], formtotals.PeriodName(m), before)
			}
			break
		}
	}
}

// earlierPeriods returns the periods whose value of row is comparable to that of m, latest first.
func earlierPeriods(m report.Months, row report.LayoutRow) (list []report.Months) {
	if m == report.YearOf(m.To) && row.Measure() == report.Stock { // a stock does not depend on the period's length
		for q := report.QuarterOf(m.To); q.From >= m.From; q = q.Step(-1) {
			list = append(list, q)
		}
	}
	for back := 1; back <= 12/int(m.To-m.From+1); back++ {
		list = append(list, m.Step(-back))
	}
	return list
}

// askAboutSums compares the quarter and year around d with their shorter periods. A difference is no fault,
// because reports are corrected one at a time, and a commune may correct its months only in its quarter.
func (d *draft) askAboutSums(totalsOf totalsFunc) {
	for _, whole := range []report.Months{report.QuarterOf(d.Months.To), report.YearOf(d.Months.To)} {
		if whole.From > d.Months.From || totalsOf(whole, whole.To) == nil {
			continue
		}
		for _, row := range d.changedRows() {
			valueOf := func(m report.Months) (int, bool) {
				n, ok := totalsOf(m, whole.To)[row.Formula]
				return n, ok
			}
			total, known := valueOf(whole)
			if sum, agrees := formtotals.CheckSum(row, whole, total, valueOf); known && !agrees {
				d.ask(row.Code, "Dòng %s: báo cáo %s ghi %d, các kỳ trong đó cộng lại là %d. Có đúng không?",
					"Row %s: the report of %s has %d, but its periods add up to %d. Is that right?", row.Code, formtotals.PeriodName(whole), total, sum)
			}
		}
	}
}

// changedRows returns the rows that have a new value. The user has answered for the others before.
func (d *draft) changedRows() (rows []report.LayoutRow) {
	for _, row := range d.layout.Rows {
		was, had := d.old.Value.Totals[row.Formula]
		if n, ok := d.totals[row.Formula]; ok && (!had || n != was) {
			rows = append(rows, row)
		}
	}
	return rows
}

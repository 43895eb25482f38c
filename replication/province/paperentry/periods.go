package paperentry

import (
	"cmp"
	"time"

	"tramxa/appliance/lib/i18n"
	"tramxa/appliance/population"
	"tramxa/appliance/reporting/report"
	"tramxa/replication/province/paper"
	"tramxa/replication/province/submissions"
)

var errPeriod = i18n.NewError("Hãy chọn một tháng, quý, 6 tháng, 9 tháng hoặc năm.",
	"--period must be a month such as 2026-03, a quarter such as 2026-Q1, a year, or its first six or nine months such as 2025-01..2025-06")

// ParsePeriod parses the period of a paper report. The default is the month whose reports are due.
func ParsePeriod(s string, now time.Time) (report.Months, error) {
	m, err := report.ParseMonths(cmp.Or(s, submissions.DueMonth(now).String()))
	if err != nil || m.TotalsForm() == "" {
		return m, errPeriod
	}
	return m, nil
}

// IsPastYear reports whether m is in a year that has ended. Only such periods take an office's own total, or
// a report of six or nine months: they serve comparisons, and must not stand in for the reports that are due.
func IsPastYear(m report.Months, today population.Date) bool { return m.To.Year() < int(today.Year) }

// mergersOf2025 is the month in which most communes and provinces merged.
var mergersOf2025 = population.MonthPeriod(2025, 7)

// BeginsBeforeMergers reports whether m has months before the mergers of 2025.
func BeginsBeforeMergers(m report.Months) bool { return m.From < mergersOf2025 }

// warnOfMergers warns about a new report from before the mergers, because a merged commune often has the name of
// one of its parts, and that part's report would make next year's figures look like growth.
func (d *draft) warnOfMergers(c Commune) {
	isPresent := !c.IsOwn() && !c.IsPart() && c.Merged.IsZero()
	if isPresent && d.Months.From < d.Months.To && BeginsBeforeMergers(d.Months) && !d.old.Found() {
		d.warn("Số trước 01/07/2025 phải gồm mọi đơn vị cũ đã nhập vào %s.", "Figures before 2025-07-01 must include all former units that merged into %s.", c.Title())
	}
}

// keepRunningSpan takes a running total of six or nine months as one report if it has nothing to be subtracted
// from it, because of an earlier year an office often has only that. It reports whether it did.
func (p *province) keepRunningSpan(d *draft) bool {
	span := report.Months{From: d.since, To: d.Months.To}
	isQuarter := d.Months.Form() == report.Form02DSX
	forComparison := d.Commune.Code == paper.Own || !submissions.HasBoard(d.Months)
	if !isQuarter || !forComparison || span.TotalsForm() != report.Form02DSX || !IsPastYear(span, p.today) {
		return false
	}
	d.Months, d.Period = span, span.String()
	d.since, d.running, d.Running = 0, nil, false
	d.old = p.stored(d.Commune.Code, span)
	return true
}

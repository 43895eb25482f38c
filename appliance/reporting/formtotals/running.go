package formtotals

import (
	"slices"
	"strings"

	"tramxa/appliance/lib/i18n"
	"tramxa/appliance/reporting/report"
)

// A Difference is a running total less the earlier periods.
type Difference struct {
	Totals   map[string]int  // by formula, without the rows in Negative and Unknown; nil if a period is missing
	Missing  []report.Months // the earlier periods without a report
	Negative []string        // the codes of the rows that are less than the earlier periods' sum
	Unknown  []string        // the codes of the rows that an earlier report lacks

	Questions []Question // if a period is missing, only that one
	Note      i18n.Text  // about the subtraction and Unknown
}

// Subtract returns the totals of p.Months alone. It changes only rows of events: a population is that of the last day
// either way. earlier returns the totals of a month or quarter, or nil. All totals are keyed by formula.
//
// For example, 60 births from January to March, less 20 in January and 22 in February, are 18 births in March.
func Subtract(form report.Layout, p Period, running map[string]int, earlier func(report.Months) map[string]int) Difference {
	return subtract(form, form.Rows, p, running, earlier)
}

// subtract is Subtract for rows that may be more than the form's.
func subtract(form report.Layout, rows []report.LayoutRow, p Period, running map[string]int, earlier func(report.Months) map[string]int) Difference {
	if p.Since == 0 {
		return Difference{Totals: running}
	}
	before := report.Months{From: p.Since, To: p.Months.From - 1}
	covered := spanName(report.Months{From: p.Since, To: p.Months.To})

	reports := reportsWithin(before, earlier)
	if missing := missingPeriods(before, p.Months, reports); missing != nil {
		return Difference{Missing: missing, Questions: []Question{missingQuestion(covered, missing)}}
	}

	d := Difference{Totals: make(map[string]int)}
	var firstNegative i18n.Text
	for _, row := range rows {
		n, ok := running[row.Formula]
		if !ok {
			continue
		}

		sum, complete := sumOver(before, row.Formula, reports)
		restMayBeEarlier := !complete && n > sum
		alreadyCounted := sum > 0 && report.ManualFigure{Line: row}.CountsCommunes() // a commune counts once, however often it qualifies
		switch {
		case !accumulates(row):
			d.Totals[row.Formula] = n
		case n < sum:
			d.Negative = append(d.Negative, row.Code)
			if firstNegative.IsZero() {
				firstNegative = i18n.Sprintf("Dòng %s: số lũy kế là %d, nhỏ hơn tổng các kỳ trước là %d.",
					"Row %s: the running total is %d, less than the earlier periods' %d.", row.Code, n, sum)
			}
		case restMayBeEarlier, alreadyCounted:
			d.Unknown = append(d.Unknown, row.Code)
		default:
			d.Totals[row.Formula] = n - sum
		}
	}

	if d.Negative != nil {
		text := i18n.Sprintf("%s Để trống dòng %s?", "%s Leave row %s unknown?", firstNegative, strings.Join(d.Negative, ", "))
		d.Questions = append(d.Questions, Question{Kind: NegativeDifference, Row: d.Negative[0], Text: text})
	}
	for _, e := range CheckParts(form, d.Totals) {
		d.Questions = append(d.Questions, excessQuestion(e))
	}
	if p.Unsure {
		d.Questions = append(d.Questions, runningQuestion)
	}

	d.Note = i18n.Sprintf("Số lũy kế %s, đã trừ %s.", "Running totals of %s, less %s.", covered, PeriodName(before))
	if d.Unknown != nil {
		d.Note = i18n.Sprintf("%s Để trống dòng %s vì không trừ được kỳ trước.", "%s Row %s is unknown, because the earlier periods cannot be subtracted.",
			d.Note, strings.Join(d.Unknown, ", "))
	}
	return d
}

// reportsWithin returns the totals of each month and each whole quarter in span.
func reportsWithin(span report.Months, totalsOf func(report.Months) map[string]int) map[report.Months]map[string]int {
	reports := make(map[report.Months]map[string]int)
	for month := span.From; month <= span.To; month++ {
		one := report.Months{From: month, To: month}
		reports[one] = totalsOf(one)
		if q := report.QuarterOf(month); q.From == month && q.To <= span.To {
			reports[q] = totalsOf(q)
		}
	}
	return reports
}

func missingQuestion(covered i18n.Text, missing []report.Months) Question {
	names := PeriodName(missing[0])
	for _, m := range missing[1:] {
		names = i18n.Sprintf("%s, %s", "%s, %s", names, PeriodName(m))
	}

	text := i18n.Sprintf("Đây là số lũy kế %s. Hãy nhập trước báo cáo còn thiếu: %s.",
		"These are running totals of %s. First enter the missing reports: %s.", covered, names)
	return Question{Kind: MissingPeriod, Text: text, Refuses: true}
}

func excessQuestion(e Excess) Question {
	text := i18n.Sprintf("Trừ các kỳ trước thì dòng %s là %d, lớn hơn dòng %s là %d. Có đúng không?",
		"Less the earlier periods, row %s is %d, more than row %s, which is %d. Is that right?", strings.Join(e.Parts, " + "), e.Sum, e.Whole, e.Total)
	return Question{Kind: PartExceedsWhole, Row: e.Parts[0], Text: text}
}

func accumulates(row report.LayoutRow) bool {
	return row.Measure() != report.Stock && !strings.HasSuffix(row.Formula, " last)")
}

// EarlierChange returns by how much the sum of a row over the year's periods before m grows from was to is. Only the
// cells of was count, because no others can have been subtracted from a running total. known is false if is lacks one.
func EarlierChange(row Row, m report.Months, was, is map[Cell]int) (change int, known bool) {
	if !accumulates(row.LayoutRow) {
		return 0, true
	}
	for month := report.YearOf(m.To).From; month < m.From; month++ {
		at := Cell{report.QuarterOf(month), row.Key()}
		if _, ok := was[at]; !ok || at.Months.To >= m.From {
			at.Months = report.Months{From: month, To: month}
		}
		month = at.Months.To
		old, stored := was[at]
		if !stored {
			continue
		}
		n, kept := is[at]
		if !kept {
			return 0, false
		}
		change += n - old
	}
	return change, true
}

// missingPeriods returns the parts of before that have no report, as periods of the same kind as own.
func missingPeriods(before, own report.Months, reports map[report.Months]map[string]int) (missing []report.Months) {
	for month := before.From; month <= before.To; month++ {
		one, q := report.Months{From: month, To: month}, report.QuarterOf(month)
		switch {
		case len(reports[one]) > 0 || len(reports[q]) > 0:
		case own.From == own.To:
			missing = append(missing, one)
		default:
			missing = append(missing, q)
		}
	}
	return slices.Compact(missing)
}

// sumOver adds up a row over m, and reports whether every month has it. A quarter's total replaces its months'.
func sumOver(m report.Months, formula string, reports map[report.Months]map[string]int) (sum int, complete bool) {
	complete = true
	for month := m.From; month <= m.To; month++ {
		q := report.QuarterOf(month)
		n, ok := reports[q][formula]
		if ok {
			month = q.To
		} else {
			n, ok = reports[report.Months{From: month, To: month}][formula]
		}
		sum += n
		complete = complete && ok
	}
	return sum, complete
}

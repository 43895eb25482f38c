package formtotals

import (
	"cmp"
	"fmt"
	"slices"

	"tramxa/appliance/lib/i18n"
	"tramxa/appliance/population"
	"tramxa/appliance/reporting/report"
)

// A Period is the time that a column covers.
type Period struct {
	Months report.Months     // the report's month, quarter or year; zero if that is unclear
	Since  population.Period // the first month of a running total, which is before Months; otherwise 0
	Unsure bool              // the values may be those of Months alone, despite Since; see MaybeNotRunning
}

// formMonths holds the length of each form's period.
var formMonths = map[string]int{report.Form01DSX: 1, report.Form02DSX: 3, report.Form03DSX: 12}

// Period returns the period of c. If the file names only a part of a period or none, the result is fallback, unless
// the file contradicts it.
func (f *Form) Period(c Column, fallback report.Months) Period {
	found := f.clues(c, len(f.Columns) > 1 || !f.uses(c.Index))
	return found.periodAs(found.months(cmp.Or(found.form, f.months), fallback))
}

// PeriodAs returns the period of c if the user says that it is the report of answer. A running total stays one.
func (f *Form) PeriodAs(c Column, answer report.Months) Period {
	return f.clues(c, true).periodAs(answer)
}

// ownPeriod returns the period that c's heading names.
func (f *Form) ownPeriod(c Column) report.Months {
	return f.clues(c, true).months(f.months, report.Months{})
}

// clues returns what the file says about the period of c. Unless headingWins, its heading and the titles must agree.
func (f *Form) clues(c Column, headingWins bool) clues {
	strong, weak := f.names()
	texts := append([]string{strong}, f.Titles...)
	heading := c.when
	if heading == "" && c.Place == "" && !c.isHamlet() {
		heading = c.Heading
	}
	found, own := cluesOf(append(texts, heading)...), cluesOf(heading)
	titles := cluesOf(texts...)
	// Under the title of a month, "Năm 2026" is that month's, unless the months have columns of their own.
	hasMonths := func(other Column) bool { return other.when != "" && cluesOf(other.when).hasMonths() }
	ofYear := own.yearly && (!titles.hasMonths() || slices.ContainsFunc(f.Columns, hasMonths))
	if headingWins && (own.hasMonths() || ofYear) {
		found = own
		found.form = titles.form
		found.complete(clues{years: titles.years})
		if !own.hasMonths() {
			found.named = [][2]int{{1, 12}}
		}
	}
	// A workbook called "lũy kế" may have sheets of both kinds.
	if f.Alone && !own.hasMonths() || !found.hasMonths() {
		found.sinceJanuary = found.sinceJanuary || cluesOf(weak).sinceJanuary
	}
	found.complete(cluesOf(weak))
	if !found.yearly || found.shorter { // a yearly report is often sent with December's
		found.complete(cluesOf(f.Folder))
	}
	found.sinceJanuary = found.sinceJanuary || c.is(running) && !own.isSpan()
	if !c.is(running) && f.saysOnePeriod(c) {
		found.endSpans(cmp.Or(found.form, f.months))
	}
	titles.sinceJanuary = titles.sinceJanuary || f.Alone && cluesOf(weak).sinceJanuary
	f.findRunning(c, &found, titles)
	return found
}

// saysOnePeriod reports whether the headings show that c is the report of one period, whatever span the titles name.
func (f *Form) saysOnePeriod(c Column) bool {
	return c.ownLength() == 1 || c.ownLength() == 3 || c.months[0] != 0 || f.hasRunning
}

// endSpans reduces each span to the period of the given length that ends it.
func (c *clues) endSpans(length int) {
	if c.named == nil {
		for _, s := range c.spans {
			c.named = append(c.named, [2]int{s[1] - max(length, 1) + 1, s[1]})
		}
	}
	c.spans = nil
	c.length = 0
	c.sinceJanuary = false
}

// months returns the period of the report, or zero. length is that of the form's period, or 0 if that is unknown.
// fallback supplies what the clues leave open, unless they contradict it.
func (c clues) months(length int, fallback report.Months) report.Months {
	named, spans, years := distinct(c.named), distinct(c.spans), distinct(c.years)
	ambiguous := len(named) > 1 || len(spans) > 1 || len(years) > 1
	if c.invalid || ambiguous {
		return report.Months{}
	}
	expected := [2]int{fallback.From.Month(), fallback.To.Month()}
	own := expected
	switch {
	case spans != nil:
		own = reportIn(spans[0], named, length, expected)
	case named != nil && c.sinceJanuary:
		own = reportIn([2]int{1, named[0][1]}, named, length, expected)
	case named != nil:
		own = named[0]
	case c.yearly && !c.shorter && (!c.sinceJanuary || length == 12):
		own = [2]int{1, 12}
	case fallback.To == 0 || years != nil && years[0] != fallback.To.Year():
		return report.Months{}
	}
	switch {
	case own[0] < 1, years == nil && own != expected:
		return report.Months{}
	case years == nil:
		return fallback
	}
	m := report.Months{From: population.MonthPeriod(years[0], own[0]), To: population.MonthPeriod(years[0], own[1])}
	if m.Form() == "" {
		return report.Months{}
	}
	return m
}

func distinct[T comparable](list []T) []T { return slices.Compact(slices.Clone(list)) }

// reportIn returns the months of the report whose totals cover span, or zeros. January to March is the first quarter
// on the quarterly form, and the running total of March on the monthly one.
func reportIn(span [2]int, named [][2]int, length int, expected [2]int) [2]int {
	end := span[1]
	switch {
	case named != nil && (named[0][1] != end || named[0][0] < span[0]):
		return [2]int{}
	case named != nil && named[0] == span, span[0] == end:
		return span
	case length != 0 && end%length == 0 && end-length+1 >= span[0]:
		return [2]int{end - length + 1, end}
	case named != nil:
		return named[0]
	case end%3 != 0:
		return [2]int{end, end}
	case expected[1] == end && expected[0] >= span[0]:
		return expected
	}
	return [2]int{}
}

// periodAs returns the Period of the report of m.
func (c clues) periodAs(m report.Months) Period {
	if m.To == 0 {
		return Period{}
	}
	first := m.From.Month()
	if c.sinceJanuary && c.spans == nil {
		first = 1
	}
	first = min(first, max(1, m.To.Month()-c.length+1))
	for _, s := range c.spans {
		if s[1]-s[0] > int(m.To-m.From) {
			first = min(first, max(1, s[0]))
		}
	}
	if first == m.From.Month() {
		return Period{Months: m}
	}
	return Period{m, population.MonthPeriod(m.From.Year(), first), c.unsure}
}

// PeriodName returns the name of m for use in a sentence.
func PeriodName(m report.Months) i18n.Text {
	name := i18n.Text{En: m.String()}
	switch m.Form() {
	case report.Form01DSX:
		name.Vi = fmt.Sprintf("tháng %02d/%d", m.To.Month(), m.To.Year())
	case report.Form02DSX:
		name.Vi = fmt.Sprintf("quý %d/%d", m.To.Month()/3, m.To.Year())
	case report.Form03DSX:
		name.Vi = fmt.Sprintf("năm %d", m.To.Year())
	default:
		return spanName(m)
	}
	return name
}

// spanName is like PeriodName, but the Vietnamese names the first and last month even of a quarter.
func spanName(m report.Months) i18n.Text {
	return i18n.Text{Vi: fmt.Sprintf("tháng %02d–%02d/%d", m.From.Month(), m.To.Month(), m.To.Year()), En: m.String()}
}

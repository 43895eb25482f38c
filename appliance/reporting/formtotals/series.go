package formtotals

import (
	"cmp"
	"regexp"
	"slices"
	"strings"

	"tramxa/appliance/reporting/report"
)

// findRunning makes found a running total if it names one period, but the rest of the sheet says otherwise.
func (f *Form) findRunning(c Column, found *clues, titles clues) {
	switch {
	case c.is(running) || found.isSpan() || !c.filled:
	case c.months[0] != 0:
		onlyNoted := !titles.sinceJanuary && f.table.notesRunning(c)
		titles.sinceJanuary = titles.sinceJanuary || onlyNoted
		if since, sure := f.runsUnderTitle(c, titles); since > 0 && since < c.months[0] {
			found.spans = [][2]int{{since, c.months[1]}}
			found.form = c.months[1] - c.months[0] + 1
			found.unsure = !sure || onlyNoted
		}
	case f.hasRunning, found.named == nil && found.yearly && !found.shorter:
	case found.named != nil && c.ownLength() == 12, f.table.notesRunning(c):
		found.sinceJanuary = true
		found.unsure = true
	}
}

// exceedsForm reports whether c has a heading such as "Trong năm" on the form of a shorter period.
func (f *Form) exceedsForm(c Column) bool {
	if c.ownLength() <= 1 {
		return false
	}
	m := f.Period(Column{}, report.Months{}).Months
	return c.ownLength() > int(m.To-m.From)+1
}

// These match the result of plain.
var (
	runningWords = regexp.MustCompile(`\b(lu[yi] (ke|tich)|cong don|(tinh|lieu|la|so) tu dau nam)\b|^lk$|\btu dau nam( 20\d\d)?( den .*)?$`)
	notRunning   = regexp.MustCompile(`\b(khong|chua) (phai |la |tinh |so )*(lu[yi]|cong don|tu dau nam)\b`)
	// A remark such as "Lũy kế: 100" gives the running total beside the period's own value.
	statedTotal = regexp.MustCompile(`\b(ke|don|dau nam|nay|\d thang|la) \d{1,3}( tre| nguoi| ca)?$`)
)

func saysRunning(text string) bool {
	if !hasLetters(text) { // most cells are numbers
		return false
	}
	key := plain(text)
	return runningWords.MatchString(key) && !notRunning.MatchString(key) && !statedTotal.MatchString(key)
}

// notesRunning reports whether a note or a remark calls any value of c a running total.
func (t *table) notesRunning(c Column) bool {
	for _, l := range t.body {
		isRow := rowCode.MatchString(l.own(t.code)) || slices.ContainsFunc(l.cells, func(c cell) bool { return c.isNumber })
		if !isRow && slices.ContainsFunc(l.texts(), saysRunning) {
			return true
		}
	}
	if t.across { // each commune has its own remark
		return slices.ContainsFunc(t.lines, func(l tableLine) bool { return saysRunning(l.at(c.Index).text) })
	}
	first := slices.IndexFunc(t.lines, func(l tableLine) bool { return l.at(c.Index).isNumber })
	for i, l := range t.lines {
		// A later label with these words is an extra row, and a population is the same either way.
		isExtra := i != first && saysRunning(l.label)
		if l.at(c.Index).isNumber && !isExtra && !l.isStock && slices.ContainsFunc(l.texts(), saysRunning) {
			return true
		}
	}
	return false
}

// minGrowth is the number of events below which single months often grow like running totals by chance.
const minGrowth = 15

// runsUnderTitle decides whether c, whose heading names one month or quarter, holds the running total that the titles
// name. It returns the first month of that total, or 0, and whether both the words and the numbers show it.
func (f *Form) runsUnderTitle(c Column, titles clues) (since int, sure bool) {
	isOnePeriod := !titles.sinceJanuary && (titles.spans == nil || titles.named != nil)
	hasSum := slices.ContainsFunc(f.all, func(other Column) bool {
		return other.Place == c.Place && other.when == "" && other.positive && other.isOwn()
	})
	saysWithin := strings.Contains(plain(c.Heading), "trong ") // as in "Trong tháng 5"
	if isOnePeriod || saysWithin || hasSum || f.hasRunning {
		return 0, false
	}
	since = 1
	if titles.spans != nil {
		since = titles.spans[0][0]
	}
	series := f.seriesOf(c)
	if len(series) == 0 {
		return 0, false
	}
	first, last := series[0], series[len(series)-1]
	neverFalls := slices.IsSortedFunc(series, func(a, b periodEvents) int { return cmp.Compare(a.events, b.events) })
	// Single periods stay level, and running totals grow with their months. The nearer of the two wins.
	ifRunning := first.events * (last.end - since + 1) / max(1, first.end-since+1)
	grows := 2*last.events > first.events+ifRunning && last.events-first.events >= minGrowth
	if grows || titles.sinceJanuary && neverFalls {
		return since, grows && titles.sinceJanuary
	}
	return 0, false
}

// periodEvents is the sum of all rows of events in the column of a period that ends with the month end.
type periodEvents struct{ end, events int }

// seriesOf returns the sums of the columns of c's place whose periods are as long as that of c, earliest first.
func (f *Form) seriesOf(c Column) (series []periodEvents) {
	for _, other := range f.Columns {
		sameLength := other.months[1]-other.months[0] == c.months[1]-c.months[0]
		if other.Place != c.Place || other.months[1] == 0 || !sameLength || !other.positive {
			continue
		}
		p := periodEvents{end: other.months[1]}
		for _, l := range f.table.lines {
			if !l.isStock {
				p.events += int(l.at(other.Index).n)
			}
		}
		series = append(series, p)
	}
	slices.SortFunc(series, func(a, b periodEvents) int { return cmp.Compare(a.end, b.end) })
	return series
}

func isStock(formula string) bool {
	return formula != "" && report.LayoutRow{Formula: formula}.Measure() == report.Stock
}

package formtotals

import (
	"math"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"
)

// clues holds what some texts say about a period. Months count from 1 to 12.
type clues struct {
	named        [][2]int // the first and last month of each month or quarter
	spans        [][2]int // of each range such as "từ tháng 1 đến tháng 5"
	years        []int
	length       int  // in months, of a range of days that are not whole months
	sinceJanuary bool // a text says that the totals run from January
	unsure       bool // the totals may be those of one period, despite spans
	form         int  // the length of the period of the form that a text names, or 0
	yearly       bool // a text names a yearly report
	shorter      bool // a text names a monthly or quarterly one
	invalid      bool // a text names a period that does not exist
}

// periodNote matches the footnote in which an exported report names its period.
var periodNote = regexp.MustCompile(`^Biểu \S+, từ \d\d/\d\d/20\d\d đến \d\d/\d\d/20\d\d`)

// These need the punctuation that plain removes.
var (
	fullDate     = regexp.MustCompile(`\b(\d\d?)[/.-](\d\d?)[/.-](20\d\d)\b`)
	dashedDays   = regexp.MustCompile(`\b(\d\d?/\d\d?(?:/20\d\d)?) ?[-–] ?(\d\d?/\d\d?/20\d\d)`)
	joinedMonths = regexp.MustCompile(`(?i)\b(?:tháng|thang|t) ?(\d\d?)(?: ?(?:[+,&]|và) ?(\d\d?))+($|/20| năm| nam| 20\d\d)`)
	dashedMonths = regexp.MustCompile(`(?i)\b(?:tháng|thang|t) ?(0?1) ?[-–] ?(?:tháng|thang|t)? ?(0?[1-9]|1[012])($|[/)]| năm| nam|[ .-]20\d\d)`)
)

// These match the result of plain.
var (
	dayRange = regexp.MustCompile(`\btu (?:ngay )*(\d\d?) (?:thang )?(\d\d?)(?: (?:nam )?(20\d\d))? ` +
		`den (?:het )?(?:ngay )*(\d\d?) (?:thang )?(\d\d?)(?: (?:nam )?(20\d\d))?\b`)
	monthRange = regexp.MustCompile(`\b(?:(?:tu )?(?:thang |t)|tu )(\d\d?)(?: (?:nam )?20\d\d)? den (?:het )?(?:thang |t)?(\d\d?)\b`)
	monthCount = regexp.MustCompile(`\b(\d\d?|ba|sau|chin) thang (dau|cuoi)\b|` +
		`(?:^|\b(?:cao|bc|dan so|ke|don|hien|qua|va|tong|cong|luong|lieu) )(\d\d?|sau|chin) ?(?:thang|t)(?:$| nam\b| 20\d\d)|\b([2-9]|1[012]) thang (?:nam )?20\d\d`)
	fromJanuary  = regexp.MustCompile(`\b(den (het )?(thang \d|quy [\di])|lu[yi] (ke|tich)|lk\b|cong don|tu dau nam|tu thang 0?1 den)`)
	untilToday   = regexp.MustCompile(`\btu (ngay )*0?1 0?1 (20\d\d )?den nay\b`)
	otherNumbers = regexp.MustCompile(`\bngay (\d+ )?thang \d+( nam \d{4})?|\bngay \d+ \d+( \d{4})?|\b\d+ \d{4} (tt|qd|nd)\b|\bthong tu (so )?\d+ \d{4}|` +
		`\b20\d\d \d\d \d\d\b|\b0?[123] ?ds[xt]\b`)
	// Only quarters have Roman numerals: "Ân Thi" is a commune.
	namedPeriod  = regexp.MustCompile(`\b(?:thang|th|t) ?(\d\d?)\b|\b(?:quy|qui|q) ?(\d\d?|iv|i{1,3})\b`)
	numericMonth = regexp.MustCompile(`\b20\d\d (\d\d)\b|\b(\d\d?) 20\d\d\b`)
	yearNumber   = regexp.MustCompile(`\b20\d\d\b`)
	formNumber   = regexp.MustCompile(`\b0?([123]) ?ds[xt]\b`)
	yearlyTitle  = regexp.MustCompile(`\b0?3 ?ds[xt]\b|^(thuc hien |ket qua )?nam 20\d\d$|\b(bao cao|bc)\b.* nam 20\d\d\b`)
	shorterTitle = regexp.MustCompile(`\b0?[12] ?ds[xt]\b|\b(thang|quy) nam 20\d\d\b`)
)

var numberWords = map[string]int{"i": 1, "ii": 2, "iii": 3, "iv": 4, "ba": 3, "sau": 6, "chin": 9}

// number returns the value of digits or one of numberWords, and 0 for "".
func number(text string) int {
	if n, err := strconv.Atoi(text); err == nil {
		return n
	}
	return numberWords[text]
}

// cluesOf returns what the texts say about a period. It spells out ranges and full dates first,
// because plain removes their punctuation.
func cluesOf(texts ...string) (c clues) {
	for _, text := range texts {
		if note := periodNote.FindString(text); note != "" {
			text = note
		}
		text = dashedDays.ReplaceAllString(strings.ReplaceAll(text, "_", " "), " tu $1 den $2")
		text = dashedMonths.ReplaceAllString(text, " tu thang $1 den thang $2 $3")
		text = joinedMonths.ReplaceAllString(text, " tu thang $1 den thang $2 $3")
		c.add(plain(fullDate.ReplaceAllString(text, " ngay $1 $2 $3 ")))
	}
	for _, s := range slices.Concat(c.named, c.spans) {
		c.invalid = c.invalid || s[0] < 1 || s[0] > s[1] || s[1] > 12
	}
	return c
}

// add collects the clues in text. It blanks out each range that it has read, so that later patterns do not match its parts.
func (c *clues) add(text string) {
	if g := formNumber.FindStringSubmatch(text); g != nil {
		c.form = formMonths["0"+g[1]+"-DSX"]
	}
	c.yearly = c.yearly || yearlyTitle.MatchString(text)
	c.shorter = c.shorter || shorterTitle.MatchString(text)
	for _, g := range dayRange.FindAllStringSubmatch(text, -1) {
		c.addDays(g[1:4], g[4:7])
	}
	c.sinceJanuary = c.sinceJanuary || untilToday.MatchString(text)
	text = otherNumbers.ReplaceAllString(dayRange.ReplaceAllString(text, ";"), ";")
	for _, year := range yearNumber.FindAllString(text, -1) {
		c.years = append(c.years, number(year))
	}
	for _, g := range monthRange.FindAllStringSubmatch(text, -1) {
		c.spans = append(c.spans, [2]int{number(g[1]), number(g[2])})
	}
	text = monthRange.ReplaceAllString(text, ";")
	c.sinceJanuary = c.sinceJanuary || fromJanuary.MatchString(text)
	for _, g := range monthCount.FindAllStringSubmatch(text, -1) {
		n := number(g[1] + g[3] + g[4])
		if g[2] == "cuoi" {
			c.spans = append(c.spans, [2]int{13 - n, 12})
		} else {
			c.spans = append(c.spans, [2]int{1, n})
		}
	}
	text = strings.ReplaceAll(monthCount.ReplaceAllString(text, ";"), "tu thang 01 den", ";")
	text = strings.ReplaceAll(text, "tu thang 1 den", ";") // the template's last month was left blank
	named := namedPeriod.FindAllStringSubmatch(text, -1)
	for _, g := range named {
		n := number(g[1] + g[2])
		if g[2] != "" {
			c.named = append(c.named, [2]int{3*n - 2, 3 * n})
		} else {
			c.named = append(c.named, [2]int{n, n})
		}
	}
	if g := numericMonth.FindStringSubmatch(text); g != nil && named == nil {
		n := number(g[1] + g[2])
		c.named = append(c.named, [2]int{n, n})
	}
}

// addDays adds a range of days. Each is a day, a month and an optional year.
func (c *clues) addDays(first, last []string) {
	year := number(last[2])
	to := time.Date(year, time.Month(number(last[1])), number(last[0]), 0, 0, 0, 0, time.UTC)
	from := time.Date(year, time.Month(number(first[1])), number(first[0]), 0, 0, 0, 0, time.UTC)
	if from.After(to) || first[2] != "" && number(first[2]) < year {
		from = from.AddDate(-1, 0, 0)
	}
	months := max(1, int(math.Round(to.Sub(from).Hours()/24/30.4)))
	// Offices close their month early or late, so such days do not tell which month it is.
	if from.Day() != 1 || to.Day() < 28 || from.Year() != to.Year() {
		c.length = max(c.length, months)
		return
	}
	c.spans = append(c.spans, [2]int{int(from.Month()), int(to.Month())})
	if year != 0 {
		c.years = append(c.years, to.Year())
	}
}

func (c clues) isSpan() bool { return c.spans != nil || c.sinceJanuary || c.length > 1 }

func (c clues) hasMonths() bool { return c.named != nil || c.spans != nil }

// includes reports whether other names only a period and a year that c names too.
func (c clues) includes(other clues) bool {
	samePeriod := other.named == nil || slices.Contains(c.named, other.named[0])
	sameYear := other.years == nil || slices.Contains(c.years, other.years[0])
	return samePeriod && sameYear && !c.isSpan()
}

// complete takes from weaker clues what c does not say.
func (c *clues) complete(weak clues) {
	if c.years == nil {
		c.years = weak.years
	}
	if !c.hasMonths() {
		c.named, c.spans = weak.named, weak.spans
		c.invalid = c.invalid || weak.invalid
	}
	c.yearly = c.yearly || weak.yearly
}

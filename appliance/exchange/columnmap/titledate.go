package columnmap

import (
	"regexp"
	"strconv"
	"time"

	"tramxa/appliance/population"
)

var (
	// asOf matches a folded "tính đến ngày 01/9/2026", "thời điểm 1 tháng 9 năm 2026" or "đến hết tháng 8/2026".
	asOf = regexp.MustCompile(`\b(?:den|tai|thoi diem|chot(?: so lieu)?)(?: het| cuoi)?(?:(?: ngay)? (\d{1,2})(?: thang)?| thang) (\d{1,2})(?: nam)? (20\d\d)\b`)
	// rangeStart matches the text before "đến" in "từ 01/9 đến 30/9/2026".
	rangeStart = regexp.MustCompile(`\btu( (ngay|thang|nam|\d+))+ $`)
)

// titleDate returns the date that a title says its table describes, or the zero date. A whole
// month or its last day gives the first of the next month, since the table includes that month's events.
func titleDate(title string) population.Date {
	title = foldHeader(title)
	g := asOf.FindStringSubmatch(title)
	if g == nil || rangeStart.MatchString(title[:asOf.FindStringIndex(title)[0]]) {
		return population.Date{}
	}
	day, _ := strconv.Atoi(g[1])
	month, _ := strconv.Atoi(g[2])
	year, _ := strconv.Atoi(g[3])
	last := time.Date(year, time.Month(month+1), 0, 0, 0, 0, 0, time.UTC).Day()
	switch {
	case month < 1 || month > 12 || day > last || day == 0 && g[1] != "":
		return population.Date{}
	case day == 0 || day == last:
		return population.MonthPeriod(year, month).Next().First()
	}
	d, _ := population.ParseDate(time.Date(year, time.Month(month), day, 0, 0, 0, 0, time.UTC).Format(time.DateOnly))
	return d
}

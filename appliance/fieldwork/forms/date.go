package forms

import (
	"strconv"
	"strings"

	"tramxa/appliance/population"
)

// ParseDate parses the date typed into the field with the given path. It completes a partial date to
// the nearest day that is plausible for the field. month is the slip's month, or 0 in a form. The
// phone's readDate follows the same rules; slipentry/testdata/dates.json has the test cases for both.
//
//   - A date of birth, other than a newborn's, needs a year. A two-digit year is in the past.
//   - A due date without a year is the one nearest to the middle of the next nine months.
//   - An event date without a year is the one nearest to month, but at most a month after both month
//     and today. The rules then reject a future date, which would otherwise be silently recorded a year
//     earlier.
//   - A day alone is in the slip's month. In a form it is the latest such day up to today.
func ParseDate(raw, path string, month population.Period, today population.Date) (population.Date, error) {
	raw = strings.TrimSpace(raw)
	if strings.HasSuffix(path, "born") && path != "child.born" {
		return population.ParseViDateNear(raw, today)
	}
	day, err := strconv.ParseUint(raw, 10, 8)
	alone := err == nil && len(raw) <= 2 && path != "due"
	if month == 0 {
		if month = population.PeriodOf(today); alone && day > uint64(today.Day) {
			month--
		}
	}
	if alone {
		if d, ok := population.NewDate(month.Year(), month.Month(), int(day)); ok {
			return d, nil
		}
		return population.Date{}, population.ErrViDate
	}
	d, m, short := dayMonth(raw)
	if !short {
		return population.ParseViDateNear(raw, population.Date{Year: today.Year + 1})
	}
	middle, latest := month.First().Days()+15, max(today.Days(), month.Last().Days())+31
	if path == "due" {
		middle, latest = middle+135, latest+365
	}
	var best population.Date
	distance := func(d population.Date) int { return max(d.Days()-middle, middle-d.Days()) }
	for year := month.Year() - 1; year <= month.Year()+1; year++ {
		if c, ok := population.NewDate(year, m, d); ok && c.Days() <= latest && (best.IsZero() || distance(c) < distance(best)) {
			best = c
		}
	}
	if best.IsZero() {
		return best, population.ErrViDate
	}
	return best, nil
}

// dayMonth parses a day and a month: 28/11, or 2811 if that cannot be a year.
func dayMonth(raw string) (day, month int, ok bool) {
	var first, second string
	if at := strings.IndexAny(raw, "/. -"); at >= 0 {
		first, second = raw[:at], raw[at+1:]
	} else if len(raw) == 4 && (raw < "1880" || raw > "2100") {
		first, second = raw[:2], raw[2:]
	}
	d, err := strconv.ParseUint(first, 10, 8)
	m, err2 := strconv.ParseUint(second, 10, 8)
	return int(d), int(m), err == nil && err2 == nil && len(first) <= 2 && len(second) <= 2
}

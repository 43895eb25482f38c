package reports

import (
	"cmp"
	"net/url"
	"strings"
	"time"

	"tramxa/appliance/population"
	"tramxa/appliance/reporting/report"
)

// ParseMonth parses a month such as 3/2026, 03-2026, 032026 or 2026-03. It returns 0 for invalid input.
func ParseMonth(s string) population.Period {
	for _, layout := range []string{"1/2006", "1-2006", "1.2006", "012006", "2006-1"} {
		if t, err := time.Parse(layout, strings.TrimSpace(s)); err == nil {
			return population.PeriodOf(population.DateOf(t))
		}
	}
	return 0
}

// MonthsFromQuery returns the period in a URL query: the range in "tu" and "den", or else "ky",
// or else the month now. For invalid input it returns now and an error that wraps
// report.ErrOptions.
func MonthsFromQuery(q url.Values, now population.Period) (report.Months, error) {
	text := cmp.Or(q.Get("ky"), now.String())
	if from, to := q.Get("tu"), q.Get("den"); from+to != "" {
		text = ParseMonth(cmp.Or(from, to)).String() + ".." + ParseMonth(cmp.Or(to, from)).String()
	}
	m, err := report.ParseMonths(text)
	if err != nil {
		m = report.Months{From: now, To: now}
	}
	return m, err
}

package submissions

import (
	"math"

	"tramxa/appliance/population"
	"tramxa/appliance/reporting/report"
)

// Odd is a figure of a month far from those of the same book before.
type Odd struct {
	Term   string  `json:"term"` // births, deaths, arrivals, departures
	Count  int     `json:"count"`
	Usual  float64 `json:"usual"`  // the mean of the months before
	Months int     `json:"months"` // how many those are
}

const (
	leastHistory, mostHistory = 6, 24
	// farOff is in standard deviations. Chance passes it once in some thousand figures, and a
	// province has 540 a month.
	farOff = 3.5
)

// clumps is the least ratio of variance to mean: persons are born and die alone, and move in families.
var clumps = [len(report.Turnover{})]float64{1, 1, 3, 3}

// oddIn compares a month with the closed ones before. History begins with the first event, and after
// the first month of the book: an import may be dated long before anything was written. Counts are
// compared by their square roots (Anscombe 1948), whose spread hardly depends on their size.
// Too few are odd only when the month is closed.
func oddIn(all map[population.Period]report.Turnover, r reach, month population.Period) (list []Odd) {
	first := month
	for p := range all {
		first = min(first, p)
	}
	from, to := max(first, r.first+1, month-mostHistory), min(month-1, r.closed)
	n := float64(int(to) - int(from) + 1)
	if n < leastHistory {
		return nil
	}
	for i, count := range all[month] {
		var sum, squares float64
		for p := from; p <= to; p++ {
			x := float64(all[p][i])
			sum, squares = sum+x, squares+x*x
		}
		mean, spread := sum/n, clumps[i]
		if mean > 0 {
			spread = max(spread, (squares-sum*mean)/(n-1)/mean)
		}
		z := 2 * (math.Sqrt(float64(count)/spread+0.375) - math.Sqrt(mean/spread+0.375)) / math.Sqrt(1+1/n)
		if z > farOff || z < -farOff && month <= r.closed {
			list = append(list, Odd{report.TurnoverTerm(i), count, math.Round(mean*10) / 10, int(n)})
		}
	}
	return list
}

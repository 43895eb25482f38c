package summary

import (
	"math"

	"tramxa/appliance/population"
	"tramxa/appliance/reporting/report"
)

// Outlier is a monthly count that deviates strongly from the register's earlier months.
type Outlier struct {
	Term   string  `json:"term"` // births, deaths, arrivals, departures
	Count  int     `json:"count"`
	Usual  float64 `json:"usual"`  // mean of the earlier months
	Months int     `json:"months"` // number of earlier months
}

const (
	leastHistory, mostHistory = 6, 24
	// outlierThreshold is in standard deviations. About one in a few thousand counts exceeds it
	// by chance, and a province has 540 a month.
	outlierThreshold = 3.5
)

// minDispersion is the minimum ratio of variance to mean for births, deaths, arrivals and departures.
// It is higher for moves, because families move together.
var minDispersion = [len(report.EventCounts{})]float64{1, 1, 3, 3}

// findOutliers compares a month with the earlier closed ones. The history starts at the first
// event and excludes the register's first month, because an import may be backdated. Counts are
// compared after the Anscombe transform, which stabilizes their variance. Low counts are
// reported only for a closed month.
func findOutliers(all map[population.Period]report.EventCounts, opened, closed, month population.Period) (list []Outlier) {
	first := month
	for p := range all {
		first = min(first, p)
	}
	from, to := max(first, opened+1, month-mostHistory), min(month-1, closed)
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
		mean, spread := sum/n, minDispersion[i]
		if mean > 0 {
			spread = max(spread, (squares-sum*mean)/(n-1)/mean)
		}
		z := 2 * (math.Sqrt(float64(count)/spread+0.375) - math.Sqrt(mean/spread+0.375)) / math.Sqrt(1+1/n)
		if z > outlierThreshold || z < -outlierThreshold && month <= closed {
			list = append(list, Outlier{report.EventName(i), count, math.Round(mean*10) / 10, int(n)})
		}
	}
	return list
}

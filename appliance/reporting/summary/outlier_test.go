package summary

import (
	"math/rand/v2"
	"testing"

	"tramxa/appliance/population"
	"tramxa/appliance/reporting/report"
)

func TestOutlierFalsePositiveRate(t *testing.T) {
	rng := rand.New(rand.NewPCG(1, 2))
	draw := func(mean float64) (n int) {
		for at := rng.ExpFloat64(); at < mean; at += rng.ExpFloat64() {
			n++
		}
		return n
	}
	const runs, month = 5000, population.Period(24300)
	alarms, found := 0, 0
	for range runs {
		all := make(map[population.Period]report.EventCounts)
		for p := month - 24; p <= month; p++ {
			all[p] = report.EventCounts{draw(30), draw(12), draw(20) + 4*draw(4), draw(20) + 4*draw(4)}
		}
		alarms += len(findOutliers(all, 0, month, month))
		all[month] = report.EventCounts{5, 12, 36, 36}
		found += len(findOutliers(all, 0, month, month))
		if odd := findOutliers(all, 0, month-1, month); odd != nil {
			t.Fatalf("an open month has too few: %v", odd)
		}
	}
	t.Logf("%d of %d figures are odd by chance; 5 births in the place of 30 are found %d of %d times", alarms, 4*runs, found, runs)
	if alarms > 4*runs/1000 || found < runs*99/100 {
		t.Fail()
	}
}

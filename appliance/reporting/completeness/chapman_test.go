package completeness_test

import (
	"math"
	"math/rand/v2"
	"testing"

	"tramxa/appliance/reporting/completeness"
)

func TestChapman(t *testing.T) {
	for _, c := range []struct {
		both, onlyList, onlyBook uint32
		total, value             float64
	}{
		{79, 20, 40, 149, 119.0 / 149}, // 100 × 120 / 80 − 1
		{30, 0, 0, 30, 1},
		{30, 0, 10, 40, 1},
		{27, 3, 0, 30, 0.9},
		{1, math.MaxUint32, 0, 1 << 32, 1.0 / (1 << 32)},
	} {
		e, ok := completeness.Chapman(c.both, c.onlyList, c.onlyBook)
		if !ok || math.Abs(e.Total-c.total) > 1e-6 || math.Abs(e.Value-c.value) > 1e-9 || !(0 < e.Low && e.Low <= e.Value && e.Value <= e.High && e.High <= 1) {
			t.Errorf("%+v: got %+v, %v, want total %v and value %v inside the interval", c, e, ok, c.total, c.value)
		}
	}
	if e, _ := completeness.Chapman(10, 0, 10); e.Low > 0.9 {
		t.Errorf("a list of 10 known events: got a lower limit of %.2f, want at most 0.9", e.Low)
	}
	for _, c := range [][2]uint32{{0, 0}, {0, 12}, {12, 0}, {5, 7}} {
		if e, ok := completeness.Chapman(0, c[0], c[1]); ok {
			t.Errorf("no overlap, %v: got %+v, want unknown", c, e)
		}
	}
}

// The interval contains the register's true share of the events in about 95 of 100 independent lists.
func TestChapmanCoverage(t *testing.T) {
	const trials = 1000
	rnd := rand.New(rand.NewPCG(26, 3))
	var all, cells float64
	for _, events := range []int{20, 50, 120, 400} {
		for _, inBook := range []float64{0.7, 0.9, 0.97, 1} {
			for _, inList := range []float64{0.5, 0.8, 0.95} {
				covered := 0
				for range trials {
					var both, onlyList, onlyBook uint32
					for range events {
						switch b, l := rnd.Float64() < inBook, rnd.Float64() < inList; {
						case b && l:
							both++
						case b:
							onlyBook++
						case l:
							onlyList++
						}
					}
					truth := float64(both+onlyBook) / float64(events)
					if e, ok := completeness.Chapman(both, onlyList, onlyBook); ok && e.Low-1e-9 <= truth && truth <= e.High+1e-9 {
						covered++
					}
				}
				t.Logf("%d events, book %.2f, list %.2f: %d of %d", events, inBook, inList, covered, trials)
				if covered < 920 {
					t.Errorf("%d events, book %.2f, list %.2f: got %d of %d covered, want at least 920", events, inBook, inList, covered, trials)
				}
				if events >= 120 && inBook <= 0.9 {
					all, cells = all+float64(covered)/trials, cells+1
				}
			}
		}
	}
	if mean := all / cells; mean < 0.94 || mean > 0.975 {
		t.Errorf("got a mean coverage of %.3f for large counts, want 0.94 to 0.975", mean)
	}
}

//go:build e2e

package synthetic_test

import (
	"math"
	"testing"

	"tramxa/appliance/population"
	"tramxa/appliance/synthetic"
)

func TestHouseholdsMatchPublishedShares(t *testing.T) {
	for name, f := range flavours() {
		t.Run(name, func(t *testing.T) {
			c := synthetic.New(synthetic.Options{Seed: 1, Persons: 30_000, Flavour: f})
			sizes := make([]float64, 8)
			people := 0
			for _, h := range c.Households {
				sizes[min(len(h.Members), 7)]++
				people += len(h.Members)
			}
			mean := float64(people) / float64(len(c.Households))
			want, wantMean := [8]float64{0, 10, 17.5, 21, 27, 14, 6.5, 4}, 3.55
			switch f { // the working table of the household sizes, shifted to the mean
			case synthetic.GiaLai:
				want, wantMean = [8]float64{0, 8, 13, 19, 26, 17, 9, 8}, 4.0
			case synthetic.ThaiBinh:
				want, wantMean = [8]float64{0, 10, 22, 24, 27, 11, 4, 2}, 3.25
			}
			if math.Abs(mean-wantMean) > 0.25 {
				t.Errorf("mean size of households %.2f, want about %.2f", mean, wantMean)
			}
			for n := 1; n <= 7; n++ {
				if got := 100 * sizes[n] / float64(len(c.Households)); math.Abs(got-want[n]) > 7 {
					t.Errorf("%.1f %% of households have %d persons, want about %.1f", got, n, want[n])
				} else {
					t.Logf("%d persons: %.1f %% (table %.1f)", n, got, want[n])
				}
			}
			per := float64(len(c.Households)) / float64(len(c.Areas))
			if per < 95 || per > 175 {
				t.Errorf("%.0f households an area, want about 134", per)
			}
			checkMarried(t, c)
		})
	}
}

// checkMarried compares with the survey of 2020: of those 15 and older 23 %
// never married, 68 % married.
func checkMarried(t *testing.T, c *synthetic.Commune) {
	t.Helper()
	var n [6]float64
	all := 0.0
	for l := range c.Residents() {
		if least, _ := l.Facts.Born.AgeOn(c.Options().Start); least >= 15 {
			n[l.Facts.Marital]++
			all++
		}
	}
	never, married, widowed := 100*n[population.NeverMarried]/all, 100*n[population.Married]/all, 100*n[population.Widowed]/all
	t.Logf("never married %.1f %%, married %.1f, divorced %.1f, widowed %.1f", never, married, 100*n[population.Divorced]/all, widowed)
	if never < 14 || never > 36 || married < 54 || married > 76 || widowed < 2 || widowed > 12 {
		t.Errorf("marital status far from the survey")
	}
}

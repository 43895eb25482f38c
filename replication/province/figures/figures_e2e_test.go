//go:build e2e

package figures_test

import (
	"math"
	"os"
	"testing"

	"tramxa/appliance/reporting/forecast"
	"tramxa/appliance/reporting/indicator"
	"tramxa/appliance/synthetic"
	"tramxa/replication/province/provincetest"
)

// TestForecastBacktest forecasts the tenth year of a synthetic province from its first five.
func TestForecastBacktest(t *testing.T) {
	o := synthetic.ProvinceOptions{Seed: 1, Communes: 3, Persons: 700, Months: 120, Signed: -1, Punctual: true, Clean: true}
	if os.Getenv("TRAMXA_LONG") != "" {
		o.Communes, o.Persons = 12, 4000
	}
	w := provincetest.New(t, o)
	land := landOf(t, w, w.Today)
	for name, of := range map[string]func(forecast.Year) []float64{
		"persons":       func(y forecast.Year) []float64 { return []float64{float64(y.Persons)} },
		"first grade":   func(y forecast.Year) []float64 { return []float64{float64(y.FirstGrade)} },
		"births":        func(y forecast.Year) []float64 { return []float64{float64(y.Births)} },
		"80 and over":   func(y forecast.Year) []float64 { return []float64{float64(y.Oldest)} },
		"ages of women": func(y forecast.Year) []float64 { return y.Ages[1][:] },
	} {
		for level, places := range map[string][]indicator.Place{"province": {land.Place}, "communes": land.Parts} {
			var ours, naive, all float64
			for _, p := range places {
				trial, ok := forecast.Backtest(land.Region, p, w.Last)
				if !ok || trial.Naive.End != w.Last-60 {
					t.Fatalf("%s: the trial begins in %s", p.Name, trial.Naive.End)
				}
				for i, counted := range of(trial.Counted) {
					ours, naive, all = ours+math.Abs(of(trial.Forecast)[i]-counted), naive+math.Abs(of(trial.Naive)[i]-counted), all+counted
				}
			}
			t.Logf("%s, %s (%.0f): off by %.1f %%, naive %.1f %%", level, name, all, 100*ours/all, 100*naive/all)
			if name == "ages of women" && ours > naive*.7 || name == "persons" && ours > all*.05 {
				t.Errorf("%s, %s: the forecast is too far off", level, name)
			}
		}
	}
}

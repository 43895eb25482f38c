//go:build e2e

package synthetic_test

import (
	"testing"

	"tramxa/appliance/population"
	"tramxa/appliance/synthetic"
)

// TestEventRates compares three years of events with the published rates.
func TestEventRates(t *testing.T) {
	for name, f := range flavours() {
		t.Run(name, func(t *testing.T) {
			const persons, years = 20_000, 3
			_, _, events := replay(t, synthetic.Options{Seed: 61, Persons: persons, Flavour: f}, 12*years)
			n := make(map[population.Kind]float64)
			boys, out := 0.0, 0.0
			for _, e := range events {
				n[e.Entry.Kind()]++
				switch e := e.Entry.(type) {
				case population.Birth:
					if e.Child.Sex == population.Male {
						boys++
					}
				case population.Departure:
					out += float64(len(e.Persons))
				}
			}
			rate := func(k population.Kind) float64 { return n[k] * 1000 / persons / years }
			arrive, leave := 11.0, 13.0
			births, deaths := 18.9, 6.6
			switch f {
			case synthetic.ThaiBinh:
				births, deaths, arrive, leave = 13.1, 8.8, 9, 11
			case synthetic.DongNai:
				births, deaths, arrive, leave = 14.7, 4.8, 32, 22
			}
			for _, c := range []struct {
				what      string
				got, want float64
			}{
				{"births", rate(population.KindBirth), births}, {"deaths", rate(population.KindDeath), deaths},
				{"arrivals", rate(population.KindArrival), arrive}, {"departures", out * 1000 / persons / years, leave},
				{"sex ratio at birth", 100 * boys / (n[population.KindBirth] - boys), 111},
			} {
				t.Logf("%s %.1f (table %.1f)", c.what, c.got, c.want)
				if c.got < c.want*0.72 || c.got > c.want*1.35 {
					t.Errorf("%s: %.1f, want about %.1f", c.what, c.got, c.want)
				}
			}
			for _, k := range []population.Kind{population.KindMarriage, population.KindDivorce, population.KindHouseholdSplit, population.KindHouseholdJoined,
				population.KindMoveInside, population.KindHeadChanged, population.KindHouseholdChanged, population.KindInformationChanged} {
				t.Logf("%v %.2f", k, rate(k))
				if n[k] == 0 {
					t.Errorf("no %v in three years", k)
				}
			}
		})
	}
}

// Health generates entries at realistic rates, and births go to women who were pregnant.
func TestHealthRates(t *testing.T) {
	const persons, years = 20_000, 3
	c := synthetic.New(synthetic.Options{Seed: 62, Persons: persons})
	n := map[string]float64{"in use": float64(len(c.ContraceptionEntries())) * years}
	expecting := make(map[population.ID]bool)
	for i, p := 0, population.PeriodOf(c.Options().Start); i < 12*years; i, p = i+1, p.Next() {
		for _, e := range append(c.GenerateMonth(p), c.HealthEvents(p)...) {
			switch e := e.Entry.(type) {
			case population.Birth:
				n["births"]++
				if i >= 12 && expecting[e.Child.Mother] {
					n["expected"]++
				}
			case population.PregnancyNoticed:
				expecting[e.Person] = true
				n["pregnancies"]++
			case population.ContraceptionStarted, population.ContraceptionStopped:
				n["methods"]++
			case population.HealthChecked:
				n["checks"]++
			}
		}
	}
	for what, want := range map[string][2]float64{"in use": {110, 160}, "births": {15, 24}, "expected": {8, 16}, "pregnancies": {14, 24}, "methods": {55, 95}, "checks": {60, 110}} {
		if got := n[what] * 1000 / persons / years; got < want[0] || got > want[1] {
			t.Errorf("%s: %.1f per 1,000 and year, want %v", what, got, want)
		}
	}
}

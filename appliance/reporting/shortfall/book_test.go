package shortfall

import (
	"cmp"
	"math"
	"math/rand/v2"
	"slices"
	"testing"

	"tramxa/appliance/population"
	"tramxa/appliance/reporting/coverage"
	"tramxa/appliance/reporting/facts"
	"tramxa/appliance/reporting/forecast"
	"tramxa/appliance/reporting/indicator"
)

// TestCountByMonth compares count with its definition, a sum over the residents of each month.
func TestCountByMonth(t *testing.T) {
	r, rates := rand.New(rand.NewPCG(1, 1)), forecast.NationalRates()
	born := []population.Date{{}, {Year: 1900}, {Year: 1995}, {Year: 2000, Month: 2}, {Year: 2000, Month: 2, Day: 28},
		{Year: 2000, Month: 2, Day: 29}, {Year: 2010, Month: 12, Day: 31}, {Year: 2024, Month: 2, Day: 29}, {Year: 2026, Month: 6, Day: 9}}
	f := &facts.Facts{Areas: make([]population.ID, 300)}
	for i := range 1000 {
		s := facts.Spell{Area: uint16(r.IntN(len(f.Areas))), From: now - population.Period(r.IntN(50)), To: facts.Open}
		s.Born, s.Sex = born[r.IntN(len(born))], population.Sex(r.IntN(3))
		if i%4 != 0 {
			s.To = s.From + 1 + population.Period(r.IntN(20))
		}
		if i%7 == 0 {
			s.Flags = facts.Collective
		}
		f.Residents = append(f.Residents, s)
	}
	slices.SortFunc(f.Residents, func(a, b facts.Spell) int { return cmp.Or(cmp.Compare(a.To, b.To), cmp.Compare(a.From, b.From)) })
	span := coverage.Span{Opened: (now - 33).Last(), Last: now - 1, Closed: now - 1, Gaps: []population.Period{now - 20, now - 5}, Today: today}
	for _, bounds := range [][2]population.Period{{now - 36, now - 13}, {now - 12, now - 1}, {now - 3, now - 3}, {now - 15, 0}} {
		got, gotMonths := count(f, span, bounds[0], bounds[1])
		want, wantMonths := make([]counts, len(f.Areas)), make([]int, len(f.Areas))
		for month := bounds[0]; month <= bounds[1]; month++ {
			years, inhabited := span.Years(month), make(map[uint16]bool)
			for _, s := range f.Residents {
				if years == 0 || month < s.From || month >= s.To {
					continue
				}
				inhabited[s.Area] = true
				switch age := min(facts.Age(s.Born, month), indicator.OldestAge); {
				case age < 0 || s.Flags.Has(facts.Collective):
				case s.Sex == population.Female:
					want[s.Area][births].Expected += years * rates.Fertility[age]
					want[s.Area][deaths].Expected += years * rates.Death[1][age]
				default:
					want[s.Area][deaths].Expected += years * rates.Death[0][age]
				}
			}
			for area := range inhabited {
				wantMonths[area]++
			}
		}
		near := func(a, b Count) bool { return math.Abs(a.Expected-b.Expected) <= 1e-12*b.Expected }
		for i := range want {
			if !slices.EqualFunc(got[i][:], want[i][:], near) || gotMonths[i] != wantMonths[i] {
				t.Fatalf("months %v, area %d: got %v in %d months, want %v in %d", bounds, i, got[i], gotMonths[i], want[i], wantMonths[i])
			}
		}
	}
}

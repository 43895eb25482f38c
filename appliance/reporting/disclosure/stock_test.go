package disclosure_test

import (
	"math/rand/v2"
	"testing"

	"tramxa/appliance/population"
	"tramxa/appliance/reporting/disclosure"
	"tramxa/appliance/reporting/indicator"
)

// The events by sex are public, so a reader who has a total by sex at one date has it at all dates.
func TestDatesTogetherRevealNoUnknownSex(t *testing.T) {
	const communes = 4
	secrets := 0
	for seed := range uint64(40) {
		r, region := rand.New(rand.NewPCG(seed, 3)), province(seed, communes, 14)
		unknown, codes := make([]int, 1+communes), []string{""}
		for i, p := range region.Parts[:communes] {
			n := []int{0, 0, 0, 1, 2, 3, 6, 7, 9}[r.IntN(9)]
			unknown[0], unknown[1+i], codes = unknown[0]+n, n, append(codes, p.Code)
			for month := range p.Months {
				p.Months[month].Persons[population.SexUnknown][30+month/6*5] = int32(n)
			}
		}
		region.Place = indicator.Merge(region.Parts[:communes]...)
		f := provinceFilter(region)

		// The variables are the totals by commune and sex.
		known := make(equations, 3*communes)
		sum := func(row, sex int) []float64 {
			v := make([]float64, len(known))
			for i := range v {
				if (row == 0 || row == 1+i/3) && (sex == disclosure.AllSexes || sex == 1+i%3) {
					v[i] = 1
				}
			}
			return v
		}
		for month := year.From; month <= year.To; month++ {
			for row, code := range codes {
				for sex := disclosure.AllSexes; sex <= disclosure.UnknownSex; sex++ {
					hidden := 0
					for group := range disclosure.AgeGroups {
						if f.HidesAgeGroup(month, sex, group, code) {
							hidden++
						}
					}
					if v := sum(row, sex); hidden == 0 || !f.HidesAgeGroup(month, sex, -1, code) { // the total precedes the groups
						if i := known.reduce(v); i >= 0 {
							known[i] = v
						}
					}
				}
			}
		}
		for row, n := range unknown {
			if disclosure.Small(n) {
				if secrets++; known.reduce(sum(row, disclosure.UnknownSex)) < 0 {
					t.Errorf("seed %d: got the %d persons of unknown sex in row %d of %v by subtraction, want them hidden", seed, n, row, unknown)
				}
			}
		}
	}
	if secrets < 20 {
		t.Errorf("got %d small counts, want at least 20", secrets)
	}
}

package opendata

import (
	"maps"
	"math/rand/v2"
	"slices"
	"testing"

	"tramxa/appliance/lib/testsize"
	"tramxa/appliance/population"
	"tramxa/appliance/reporting/coverage"
	"tramxa/appliance/reporting/disclosure"
	"tramxa/appliance/reporting/indicator"
	"tramxa/appliance/reporting/report"
)

// silentHistory returns communes that skip some months, and those months by unit. The book of the first commune,
// and for some seeds of the second, opens with one to four persons and later gets hundreds.
func silentHistory(seed uint64) (history, map[int][]population.Period) {
	r := rand.New(rand.NewPCG(seed, 5))
	h, gaps := history{3 + int(seed%3), make(map[fact]int), twoYears.From}, make(map[int][]population.Period)
	for unit := 1; unit <= h.communes; unit++ {
		persons, skips := make(map[fact]int), r.IntN(4)
		opened, filled := twoYears.From, twoYears.From
		if unit == 1 || unit == 2 && seed%4 == 0 {
			opened += population.Period(7 + r.IntN(6))
			filled = opened + population.Period(1+r.IntN(6))
		}
		for month, total := twoYears.From, 0; month <= twoYears.To; month++ {
			switch {
			case month < opened, month != opened && month != filled && r.IntN(5) < skips:
				gaps[unit] = append(gaps[unit], month)
			case month >= filled:
				for i := range 6 {
					f := fact{unit: unit, sex: 1 + i%2, age: usedAges[i/2]}
					persons[f] += 5 + r.IntN(20)
				}
			case total == 0 || total < 4 && r.IntN(2) == 0:
				persons[fact{unit: unit, sex: 1 + r.IntN(2), age: usedAges[r.IntN(3)]}]++
				total++
			}
			for f, n := range persons {
				f.month = month
				h.counts[f] = n
			}
		}
	}
	return h, gaps
}

// A reader has the yearly files and every population of the API, and guesses correctly that a book has not changed
// in a month that it has not reported.
func TestSilentCoverRevealsNoNewBook(t *testing.T) {
	tried := 0
	for seed := range testsize.Pick[uint64](40, 400) {
		h, gaps := silentHistory(seed)
		r := h.region()
		for i, p := range r.Parts {
			span := coverage.Span{Opened: twoYears.From.First(), Last: twoYears.To, Gaps: gaps[1+i], Today: p.Today}
			r.Parts[i].Books = []indicator.Book{{Series: p.Series, Span: span}}
		}
		r.Place = indicator.Merge(r.Parts...)
		files := map[int]map[disclosure.Key]bool{2025: h.publish(t, r, Year(2025)), 2026: h.publish(t, r, Year(2026))}
		api := disclosure.NewFilter(r, func(year int) (map[disclosure.Key]bool, error) { return files[year], nil })
		api.SetEditions(func(int) (disclosure.Editions, error) { return nil, nil })

		known, secrets := make(knowledge), make(map[fact]combination)
		for month := twoYears.From; month <= twoYears.To; month++ {
			one, closed, small := report.Months{From: month, To: month}, true, false
			for unit := h.communes; unit >= 0; unit-- {
				silent := slices.Contains(gaps[unit], month)
				closed = closed && !silent
				_, total := h.sum(fact{unit: unit}, one)
				small = small || disclosure.Small(total)
				for i := range len(sexes) * (1 + len(usedAges)) {
					f := fact{unit: unit, sex: i % len(sexes), age: append([]int{0}, usedAges...)[i/len(sexes)], month: month}
					c, n := h.sum(f, one)
					if disclosure.Small(total) && n > 0 {
						secrets[f] = maps.Clone(c)
					}
					if silent && month > twoYears.From {
						change, _ := h.sum(f, report.Months{From: month - 1, To: month - 1})
						for part := range c {
							change[part] = -1
						}
						known.learn(change)
					}
					inEdition := unit+i == 0 && closed
					inFile := month.Month() == 12 && !files[month.Year()][disclosure.Key{Place: codeOf(unit), Measure: "population", Sex: f.sex, Age: f.age}]
					if total == 0 || inEdition || inFile || !api.HidesAgeGroup(month, f.sex, f.age-1, codeOf(unit)) {
						known.learn(c)
					}
				}
			}
			for unit := 0; closed && unit <= h.communes; unit++ {
				if (unit == 0 || !small) && api.HidesAgeGroup(month, disclosure.AllSexes, -1, codeOf(unit)) {
					t.Errorf("seed %d: got the population of unit %d hidden in %s, which all have reported, want it shown", seed, unit, month)
				}
			}
		}
		tried += len(secrets)
		for f, c := range secrets {
			if _, unknown := known.reduce(c); !unknown {
				t.Errorf("seed %d: got %+v by subtraction, want it hidden", seed, f)
				break
			}
		}
	}
	if tried < 500 {
		t.Errorf("got %d small counts, want at least 500", tried)
	}
}

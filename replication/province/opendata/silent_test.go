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
// and for some seeds of the second, opens with one to four persons and later gets hundreds, or becomes empty.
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
			case month >= filled && unit == 1 && seed%5 == 0:
				clear(persons)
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

// regionWithGaps is like region, but the books have not reported the months in gaps.
func (h history) regionWithGaps(gaps map[int][]population.Period) *indicator.Region {
	r := h.region()
	for i, p := range r.Parts {
		span := coverage.Span{Opened: twoYears.From.First(), Last: twoYears.To, Gaps: gaps[1+i], Today: p.Today}
		r.Parts[i].Books = []indicator.Book{{Series: p.Series, Span: span}}
	}
	r.Place = indicator.Merge(r.Parts...)
	return r
}

// filterOf returns the filter of a province's API, given the counts that its files hide by year.
func filterOf(r *indicator.Region, files map[int]map[disclosure.Key]bool) *disclosure.Filter {
	api := disclosure.NewFilter(r, func(year int) (map[disclosure.Key]bool, error) { return files[year], nil })
	api.SetEditions(func(int) (disclosure.Editions, error) { return nil, nil })
	return api
}

// A reader has the yearly files and every population of the API, and guesses correctly that a book has not changed
// in a month that it has not reported.
func TestSilentCoverRevealsNoNewBook(t *testing.T) {
	tried := 0
	for seed := range testsize.Pick[uint64](40, 400) {
		h, gaps := silentHistory(seed)
		r := h.regionWithGaps(gaps)
		files := map[int]map[disclosure.Key]bool{2025: h.publish(t, r, Year(2025)), 2026: h.publish(t, r, Year(2026))}
		api := filterOf(r, files)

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

// coveredHistory returns five communes of growing size, of which the first has three persons from February to April.
func coveredHistory() history {
	h := history{5, make(map[fact]int), twoYears.From}
	for month := twoYears.From; month <= twoYears.To; month++ {
		for unit := 1; unit <= h.communes; unit++ {
			n := 100 * unit
			if unit == 1 && month < twoYears.From+4 {
				n = 3 * min(1, int(month-twoYears.From))
			}
			h.counts[fact{unit, disclosure.Female, usedAges[0], 0, month}] = n
			if unit > 1 {
				h.counts[fact{unit, disclosure.Female, usedAges[1], 0, month}] = 20
			}
		}
	}
	return h
}

// The counts of a new book and its silent cover add up to those of the month before, so they protect nothing else.
func TestSilentCoverProtectsNoOtherCommune(t *testing.T) {
	h, march := coveredHistory(), twoYears.From+2
	h.counts[fact{2, disclosure.Female, usedAges[1], 0, march}] = 4
	api := filterOf(h.regionWithGaps(map[int][]population.Period{1: {march}, 5: {march}}), nil)
	hides := func(code string) bool { return api.HidesAgeGroup(march, disclosure.Female, usedAges[1]-1, code) }
	if !hides("2") || !hides("3") && !hides("4") {
		t.Errorf("got communes 2, 3 and 4 hidden: %v, %v, %v; want 2 and one more", hides("2"), hides("3"), hides("4"))
	}
}

func TestCoverThatNeverReportsIsReplaced(t *testing.T) {
	gaps := make(map[int][]population.Period)
	for month := twoYears.From + 1; month <= twoYears.To; month++ {
		gaps[5] = append(gaps[5], month)
	}
	api := filterOf(coveredHistory().regionWithGaps(gaps), nil)
	for i, want := range [][]string{nil, {"", "1", "5"}, {"1", "4"}, {"1", "4"}, nil} {
		month := twoYears.From + population.Period(i)
		if got := slices.Sorted(slices.Values(api.Withheld(month))); !slices.Equal(got, want) {
			t.Errorf("%s: got %q withheld, want %q", month, got, want)
		}
	}
}

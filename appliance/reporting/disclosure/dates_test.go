package disclosure_test

import (
	"math"
	"math/rand/v2"
	"testing"

	"tramxa/appliance/population"
	"tramxa/appliance/reporting/coverage"
	"tramxa/appliance/reporting/disclosure"
	"tramxa/appliance/reporting/indicator"
	"tramxa/appliance/reporting/report"
)

// withUnknownSex returns a province of large communes that have the given numbers of persons of unknown sex and one age.
func withUnknownSex(seed uint64, age int, unknown ...int) *indicator.Region {
	region := province(seed, len(unknown), 60)
	for i, n := range unknown {
		for month := range region.Parts[i].Months {
			region.Parts[i].Months[month].Persons[population.SexUnknown][age] = int32(n)
		}
	}
	region.Place = indicator.Merge(region.Parts[:len(unknown)]...)
	return region
}

// A list with rows that have only a name must not cost a commune its place in the yearbook.
func TestUnknownSexHidesNoTotalAndNoFemales(t *testing.T) {
	for _, age := range []int{32, indicator.UnknownAge} {
		for _, unknown := range [][]int{{1, 0, 0}, {1, 3, 0}, {2, 9, 0}, {7, 9, 0}} {
			region := withUnknownSex(1, age, unknown...)
			nation := disclosure.NewFilter(region, nil)
			nation.SetInner(func(int) (map[string][]disclosure.Totals, error) { return nil, nil })
			for name, f := range map[string]*disclosure.Filter{"hub": provinceFilter(region), "nation": nation} {
				for row, code := range []string{"1", "2", "3", ""} {
					for sex, want := range []bool{disclosure.AllSexes: false, disclosure.Male: row == 3 || unknown[row] > 0, disclosure.Female: false} {
						if got := f.HidesAgeGroup(year.To, sex, -1, code); got != want { // the total precedes the groups
							t.Errorf("%s, %v of age %d, place %q, sex %d: got hidden %t, want %t", name, unknown, age, code, sex, got, want)
						}
					}
					if f.HidesEvents("births", disclosure.Male, year, code) {
						t.Errorf("%s, %v of age %d, place %q: got the boys hidden, want them shown", name, unknown, age, code)
					}
				}
			}
		}
	}
}

func TestUnknownAgesOfAnySexHideNoEvents(t *testing.T) {
	for seed := range uint64(20) {
		r, region := rand.New(rand.NewPCG(seed, 5)), province(seed, 6, 60)
		for _, p := range region.Parts[:1+r.IntN(6)] {
			for sex := range 3 {
				n := []int32{0, 0, 1, 2, 3, 4, 6, 9}[r.IntN(8)]
				for month := range p.Months {
					p.Months[month].Persons[sex][indicator.UnknownAge] = n
				}
			}
		}
		region.Place = indicator.Merge(region.Parts[:6]...)
		f := provinceFilter(region)
		for _, p := range append(region.Parts[:6], region.Place) {
			if f.HidesPopulation(year, disclosure.AllSexes, p.Code) || f.HidesPopulation(year, disclosure.Female, p.Code) || shown(f, "birth_rate", p, year).Hidden {
				t.Errorf("seed %d, place %q: got its population or birth rate hidden, want both shown", seed, p.Code)
			}
		}
	}
}

// A silent book is in the province's population but not in its person-years.
func TestProvinceHidesItsDenominatorsOnlyForABookThatIsNotInThem(t *testing.T) {
	for _, c := range []struct {
		last   population.Period
		age    int // of the book's only persons, two women
		hidden bool
	}{{year.To, 60, false}, {year.To, 30, false}, {year.From + 3, 60, true}, {year.From + 3, 30, true}} {
		region := province(3, 4, 60)
		p := &region.Parts[0]
		for month := range p.Months {
			region.Parts[1].Months[month].Mothers[6] = region.Parts[1].Months[month].Events[indicator.Births]
			p.Months[month] = indicator.Month{}
			p.Months[month].Persons[population.Female][c.age] = 2
		}
		*p = indicator.NewPlace(p.Code, "", p.Today, indicator.Book{Series: p.Series, Span: coverage.Span{Opened: year.From.First(), Last: c.last, Today: p.Today}})
		region.Place = indicator.Merge(region.Parts[:4]...)
		for _, code := range []string{"birth_rate", "fertility"} {
			i, _ := indicator.ByCode(code)
			got := shown(provinceFilter(region), code, region.Place, report.QuarterOf(year.To))
			if got.Hidden != c.hidden || (got.Of == 0) != c.hidden || i.Comparable(got) != got.Known {
				t.Errorf("%+v, %s: got %+v, want the denominator hidden: %t, and a known value ranked", c, code, got, c.hidden)
			}
		}
	}
}

// A published file may have another cover than today's counts would get. Those of release 0.3.0 also use the province.
func TestPublishedCoverHidesItsEvents(t *testing.T) {
	quarter := report.QuarterOf(year.From)
	for _, sex := range []int{disclosure.AllSexes, disclosure.Female} {
		f := disclosure.NewFilter(province(1, 3, 60), func(int) (map[disclosure.Key]bool, error) {
			return map[disclosure.Key]bool{{Measure: "population", Sex: sex}: true, {Place: "1", Measure: "population", Sex: sex}: true}, nil
		})
		for _, c := range []struct {
			place, measure string
			sex            int
			want           bool
		}{
			{"1", "births", sex, true}, {"1", "births", disclosure.AllSexes, sex == disclosure.AllSexes},
			{"", "arrivals", sex, true}, {"", "births", sex, false}, {"2", "arrivals", sex, false},
		} {
			if got := f.HidesEvents(c.measure, c.sex, quarter, c.place); got != c.want {
				t.Errorf("population of sex %d hidden, %+v: got hidden %t, want %t", sex, c, got, c.want)
			}
		}
	}
}

// The males and the persons of unknown sex have a public sum, so a ratio that depends on how it splits would reveal both.
func TestSexRatioIsTheSameForEverySmallCountOfUnknownSex(t *testing.T) {
	known := 0
	for seed := range uint64(60) {
		var first indicator.Figure
		for unknown := 1; unknown <= disclosure.MinCount; unknown++ {
			region := withUnknownSex(seed, 32, unknown)
			end := &region.Parts[0].Months[11].Stock
			end.Persons[population.Male][32] += int32(90_000 - unknown)
			end.Persons[population.Female][32] += 90_000
			got := shown(provinceFilter(region), "sex_ratio", region.Parts[0], year)
			want := indicator.Figure{Hidden: true}
			if males, females := end.Of(population.Male, 0, 100), end.Of(population.Female, 0, 100); got.Known {
				want.Known, want.Value = true, math.Round(1000*float64(males)/float64(females))/10
				known++
			}
			if unknown == 1 {
				first = got
			}
			if got != want || got != first {
				t.Errorf("seed %d, %d of unknown sex: got %+v, want %+v, as with 1: %+v", seed, unknown, got, want, first)
			}
		}
	}
	if known == 0 || known == 60*disclosure.MinCount {
		t.Errorf("got %d ratios, want some but not all", known)
	}
}

// The open data count these deaths by sex, and the filter must protect the same counts.
func TestEventsOfUnknownAgeKeepTheirSex(t *testing.T) {
	region := province(2, 3, 60)
	m := &region.Parts[0].Months[3]
	m.AgeUnknown[0][population.Female]++
	m.Events[indicator.Deaths]++
	if f := provinceFilter(region); f.HidesEvents("deaths", disclosure.UnknownSex, year, "1") {
		t.Error("got the deaths of unknown sex hidden, want their zero shown")
	}
}

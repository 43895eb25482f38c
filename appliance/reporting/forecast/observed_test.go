package forecast

import (
	"math"
	"strconv"
	"testing"

	"tramxa/appliance/lib/testfiles"
	"tramxa/appliance/population"
	"tramxa/appliance/reporting/coverage"
	"tramxa/appliance/reporting/indicator"
)

var december = population.MonthPeriod(2025, 12)

// couples returns a book of n couples aged 27, closed through December, with the given births in each of its months.
func couples(n int32, months int, births int32) indicator.Book {
	first := december + 1 - population.Period(months)
	b := indicator.Book{Series: indicator.Series{First: first, Months: make([]indicator.Month, months)},
		Span: coverage.Span{Opened: first.First(), Last: december, Closed: december, Today: (december + 1).First()}}
	for i := range b.Months {
		m := &b.Months[i]
		m.Persons[population.Male][27], m.Persons[population.Female][27], m.Events[indicator.Births], m.Mothers[5] = n, n, births, births
	}
	return b
}

// At the national rate, 2,000 women of 27 have 246 children in a year.
func TestOwnRatesWeighByTimeObserved(t *testing.T) {
	skipping := couples(2000, 24, 0)
	skipping.Span.Closed = 0
	for p := skipping.First; p < december; p++ {
		skipping.Span.Gaps = append(skipping.Span.Gaps, p)
	}
	for name, c := range map[string]struct {
		books     []indicator.Book
		low, high int
		national  bool
	}{
		"one empty month":                  {[]indicator.Book{couples(2000, 1, 0)}, 225, 246, true},
		"one empty month of a province":    {[]indicator.Book{couples(200_000, 1, 0)}, 22_000, 24_600, true},
		"the same beside a small old book": {[]indicator.Book{couples(200_000, 1, 0), couples(100, 60, 1)}, 22_000, 24_600, true},
		"one month after a long gap":       {[]indicator.Book{skipping}, 225, 246, true},
		"two years at half the rate":       {[]indicator.Book{couples(2000, 24, 10)}, 120, 130, false},
	} {
		r := &indicator.Region{Place: indicator.NewPlace("", "", (december + 1).First(), c.books...)}
		f := Project(r, r.Place, december)
		if got := f.Years[1].Births; got < c.low || got > c.high || f.MostlyNational() != c.national {
			t.Errorf("%s: got %d births with a national weight of %.2f, want %d to %d, mostly national: %v", name, got, f.National, c.low, c.high, c.national)
		}
	}
}

func TestStartIsNotHeldBackByAGap(t *testing.T) {
	b := couples(2000, 36, 20)
	b.Span.Closed, b.Span.Gaps = december-15, []population.Period{december - 14}
	if got := StartMonth(indicator.NewPlace("", "", b.Span.Today, b)); got != december {
		t.Errorf("got %s, want %s", got, december)
	}
}

// The UN's revision of 2019, the only one at hand with ages, lets far more of the old survive than that of 2024.
// So the reference is its population of 2025, aged with the death rates of 2024.
func TestElderlyFollowUNDeathRates(t *testing.T) {
	number := func(s string) float64 {
		v, err := strconv.ParseFloat(s, 64)
		if err != nil {
			t.Fatal(err)
		}
		return v
	}
	groups, rates := testfiles.SharedCSV(t, "wpp2019_vietnam_age_sex.csv"), testfiles.SharedCSV(t, "wpp2024_vietnam_mx.csv")
	for _, from := range []int{60, 80} {
		var ages [2]ByAge
		var want, published float64
		for sex := range ages {
			for age := range ages[sex] {
				row, width := groups[21*sex+age/5], 5.0
				if age == 100 {
					width = 1
				}
				ages[sex][age] = 1000 * number(row[5]) / width
				if age >= from {
					published += 1000 * number(row[7]) / width
				}
				if age+10 < from {
					continue
				}
				alive := ages[sex][age]
				for half := range 20 { // from the middle of the year of age
					alive *= math.Exp(-number(rates[22*sex+min(age+(half+1)/2, 100)/5+1][3+half/10]) / 2)
				}
				want += alive
			}
		}
		got := float64(project(yearOf(december, ages, 0), NationalRates())[10].aged(from, 100))
		t.Logf("%d and over in 2035: %.0f; %+.1f%% against the death rates of 2024, %+.1f%% against the revision of 2019", from, got, 100*(got/want-1), 100*(got/published-1))
		if math.Abs(got/want-1) > .015 {
			t.Errorf("%d and over: got %.0f, want %.0f", from, got, want)
		}
	}
}

package disclosure_test

import (
	"math/rand/v2"
	"slices"
	"testing"

	"tramxa/appliance/population"
	"tramxa/appliance/reporting/coverage"
	"tramxa/appliance/reporting/disclosure"
	"tramxa/appliance/reporting/indicator"
	"tramxa/appliance/reporting/report"
)

// decisions returns whether f hides each of many counts in the two years from year on.
func decisions(f *disclosure.Filter, r *indicator.Region) (hidden []bool) {
	for _, p := range append([]indicator.Place{r.Place}, r.Parts...) {
		for month := year.From; month < year.From+24; month++ {
			for _, code := range []string{"births", "deaths", "third_births", "sex_ratio", "elderly_check"} {
				for _, m := range []report.Months{{From: month, To: month}, report.QuarterOf(month), report.YearOf(month)} {
					hidden = append(hidden, shown(f, code, p, m).Hidden)
				}
			}
			hidden = append(hidden, f.HidesAgeGroup(month, disclosure.Male, 15, p.Code), f.HidesAge(month, population.Female, 77, p.Code), f.HidesMethod(month, 1, p.Code))
		}
	}
	return hidden
}

// TestCachedFilterHidesLikeANewOne changes a month, a span, the date or the list of parts in each step.
func TestCachedFilterHidesLikeANewOne(t *testing.T) {
	t.Parallel()
	rnd, today := rand.New(rand.NewPCG(1, 2)), (year.From + 23).First()
	var books []indicator.Book
	for i, p := range province(1, 4, 8).Parts[:4] {
		series := indicator.Series{First: year.From, Months: slices.Concat(p.Months, province(2, 4, 8).Parts[i].Months)}
		books = append(books, indicator.Book{Series: series, Span: coverage.Span{Opened: year.From.First(), Last: year.From + 23, Today: today}})
	}
	var cache *disclosure.Cache
	for step := range 20 {
		b := &books[rnd.IntN(len(books))]
		if step%7 == 6 {
			today = []population.Date{(year.From + 23).Last(), (year.From + 24).First()}[step/7]
			for i := range books {
				books[i].Span.Today = today
			}
		} else if rnd.IntN(8) == 0 {
			b.Span.Gaps = []population.Period{year.From + 1 + population.Period(rnd.IntN(20))}
		} else {
			b.Months = slices.Clone(b.Months)
			m := &b.Months[24-1-rnd.IntN(1+rnd.IntN(24))]
			m.Events[indicator.ThirdBirths], m.Couples[1] = rnd.Int32N(30), rnd.Int32N(8)
			m.Events[indicator.Births], m.Events[indicator.Boys], m.Events[indicator.Girls] = 60, 57, 3
			clear(m.Persons[population.Male][75:79])
		}
		all := &indicator.Region{Place: indicator.NewPlace("", "", today, books...)}
		for i, b := range books {
			all.Parts = append(all.Parts, indicator.NewPlace(string(rune('a'+i)), "", today, b))
		}
		cache = disclosure.NewCache(all, cache)
		r := all
		if step%10 == 5 {
			r = &indicator.Region{Place: all.Place, Parts: all.Parts[1:]}
		}
		if !slices.Equal(decisions(cache.NewFilter(r), r), decisions(disclosure.NewFilter(r, nil), r)) {
			t.Fatalf("step %d: got other hidden counts with the cache, want the same as without", step)
		}
	}
}

package indicator

import (
	"math"
	"testing"

	"tramxa/appliance/population"
)

func TestIntervalsAreThePublishedOnes(t *testing.T) {
	for name, c := range map[string]struct {
		got               Figure
		low, high, within float64
	}{
		"81 of 263, Newcombe 1998":      {Share(81, 263), 25.53, 36.62, .01},
		"0 of 20, Newcombe 1998":        {Share(0, 20), 0, 16.11, .01},
		"10 events, exact Poisson":      {Rate(10, 1, 1), 4.795, 18.39, .01},
		"no event, exact Poisson":       {Rate(0, 1, 1), 0, 3.689, .03},
		"81 to 182, from the first one": {odds(81, 182), 2553 / 74.47, 3662 / 63.38, .02},
	} {
		if math.Abs(c.got.Low-c.low) > c.within || math.Abs(c.got.High-c.high) > c.within {
			t.Errorf("%s: %.3f to %.3f, want %.3f to %.3f", name, c.got.Low, c.got.High, c.low, c.high)
		}
	}
}

// steady has 3,650 women of 22 and one birth a day.
func steady(today population.Date) Place {
	p := Place{Today: today, Series: Series{First: population.MonthPeriod(2024, 12)}}
	for per := p.First; per <= population.PeriodOf(today); per++ {
		var m Month
		m.Persons[population.Female][22] = 3650
		m.Events[Births] = int32(min(per.Last().Days(), today.Days()) - per.First().Days() + 1)
		m.Mothers[4] = 1 // the other mothers are not in the book
		p.Months = append(p.Months, m)
	}
	return p
}

func TestARateIsTheSameForAnyPeriod(t *testing.T) {
	p := steady(population.Date{Year: 2026, Month: 3, Day: 10})
	for _, span := range [][2]population.Period{{0, 11}, {1, 1}, {3, 5}, {12, 23}, {14, 14}} {
		for code, want := range map[string]float64{"birth_rate": 100, "fertility": .5, "population": 3650} {
			i, _ := ByCode(code)
			if got := i.Of(p.Sum(january+span[0], january+span[1])); math.Abs(got.Value-want) > 1e-9 {
				t.Errorf("%s of months %v is %v, want %v", code, span, got.Value, want)
			}
		}
	}
}

// Two communes of 1,000 women have 5 births a month. One has not closed December, and types a death.
func TestAnEventInAnOpenMonthChangesNoRate(t *testing.T) {
	december := january + 23
	closed, waiting, typing := constant(january, december, 5), constant(january, december-1, 5), constant(january, december-1, 5)
	typing.Span.Last, typing.At(december).Events[Deaths] = december, 1
	members, months := Pool([]Book{typing, closed}, january, december)
	before := NewPlace("", "", today, waiting, closed)
	for name, after := range map[string]Place{
		"books": NewPlace("", "", today, typing, closed),
		"pool":  NewPlace("", "", today, PooledBook(members, january, months, today)),
	} {
		s := after.Sum(december, december)
		if got, want := crude(Births)(reading{Sum: s}).Value, 5*365/31.; math.Abs(got-want) > 1e-9 || s.n(Deaths) != 1 {
			t.Errorf("%s: got the birth rate %v and %d deaths, want %v and 1", name, got, s.n(Deaths), want)
		}
		for _, code := range []string{"birth_rate", "fertility", "death_rate", "natural_increase", "net_migration", "marriage_rate"} {
			i, _ := ByCode(code)
			if got, want := i.Of(s), i.Of(before.Sum(december, december)); got != want {
				t.Errorf("%s, %s: got %+v, want %+v", name, code, got, want)
			}
			if got := i.Of(NewPlace("", "", today, typing).Sum(december, december)); got.Known {
				t.Errorf("%s without a closed month: got %+v, want unknown", code, got)
			}
			now, then := after.For(i).Matched(january+12, december, january, december-12)
			if a, b := i.Of(now.Sum(january+12, december)), i.Of(then.Sum(january, december-12)); !a.Known || a.Count != b.Count || math.Abs(a.Of-b.Of) > 1e-6 {
				t.Errorf("%s, %s: got %+v against %+v, want the same books and months", name, code, a, b)
			}
		}
	}
}

// A hub of release 0.5.0 sends one sum for a month's open and closed books.
func TestRatesLeaveOutTheMixedMonthOfAnOlderHub(t *testing.T) {
	december := january + 23
	typing := constant(january, december-1, 5)
	typing.Span.Last, typing.At(december).Events[Deaths] = december, 1
	members, months := Pool([]Book{typing, constant(january, december, 5)}, january, december)
	months[23].closed = nil
	s := NewPlace("", "", today, PooledBook(members, january, months, today)).Sum(december-1, december)
	rate, _ := ByCode("birth_rate")
	if got, want := rate.Of(s), 5*365/30.; math.Abs(got.Value-want) > 1e-9 || !got.Partial || s.ClosedMonths != 1 || s.n(Births) != 15 {
		t.Errorf("got %+v from %d months, and %d births; want November's %v marked as partial, and 15", got, s.ClosedMonths, s.n(Births), want)
	}
}

func TestFigureUnknownWithoutData(t *testing.T) {
	p := steady(population.Date{Year: 2025, Month: 3, Day: 1})
	for _, i := range All {
		if i.Of(p.Sum(p.First-12, p.First-1)).Known || i.Of(p.Sum(p.First+12, p.First+23)).Known {
			t.Errorf("%s is known before the book, or in the future", i.Code)
		}
		if f := i.Of(p.Sum(p.First, p.First+2)); math.IsNaN(f.Value+f.Low+f.High) || math.IsInf(f.Value+f.High, 0) {
			t.Errorf("%s is %+v", i.Code, f)
		}
	}
	if place, of := Rank(count(5), []Figure{count(9), count(5), {}, count(1)}); place != 2 || of != 4 {
		t.Errorf("rank %d of %d, want 2 of 4", place, of)
	}
}

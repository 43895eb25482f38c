package indicator

import (
	"math"
	"math/rand/v2"
	"testing"

	"tramxa/appliance/population"
	"tramxa/appliance/reporting/coverage"
)

var (
	january = population.MonthPeriod(2025, 1)
	today   = population.Date{Year: 2027, Month: 1, Day: 10}
)

// constant returns a book of 1,000 women with the given births a month, reported from first through last.
func constant(first, last population.Period, births int32) Book {
	b := Book{Series: Series{First: first}, Span: coverage.Span{Opened: first.First(), Last: last, Closed: last, Today: today}}
	for per := first; per <= population.PeriodOf(today); per++ {
		var m Month
		m.Persons[population.Female][22] = 1000
		if per <= last {
			m.Events[Births], m.Mothers[4] = births, births
		}
		b.Months = append(b.Months, m)
	}
	b.Months[0].Events[Registered] = 1000
	return b
}

func TestComparisonsUseTheSameBooks(t *testing.T) {
	grown := constant(january, january+23, 1000)
	grown.Months[20].Events[Registered] = 500 // a hamlet imported in September 2026
	p := NewPlace("", "", today, constant(january, january+23, 1), constant(january+6, january+23, 10), constant(january, january+14, 100),
		constant(january+12, january+23, 10_000), grown)

	now, then := p.Matched(january+12, january+23, january, january+11)
	const want = 12*1 + 6*10 + 3*100
	if a, b := now.Sum(january+12, january+23), then.Sum(january, january+11); a.n(Births) != want || b.n(Births) != want || a.End.Total() != 3000 || b.End.Total() != 3000 {
		t.Errorf("births %d and %d, persons %d and %d; want %d and 3000 in both years", a.n(Births), b.n(Births), a.End.Total(), b.End.Total(), want)
	}
	if now, _ := p.Matched(january+12, january+23, january+6, january+8); len(now.Books) != 2 {
		t.Errorf("%d books cover both a year and an earlier quarter, want 2", len(now.Books))
	}

	steady, from, to := p.Steady(january + 24)
	if from != january+12 || to != january+23 {
		t.Fatalf("the trend runs from %s to %s, want 2026", from, to)
	}
	for per := from; per <= to; per++ {
		if n := steady.Sum(per, per).n(Births); n != 10_011 {
			t.Errorf("%s has %d births in the trend, want 10011", per, n)
		}
	}
	if n := p.Followed(january+5, january+23).At(january + 23).Total(); n != 1000 {
		t.Errorf("%d persons were followed from June 2025, want 1000", n)
	}
}

// skipping returns a book like constant whose open months include the gaps.
func skipping(first, last population.Period, births int32, gaps ...population.Period) Book {
	b := constant(first, last, births)
	b.Span.Closed, b.Span.Gaps = 0, gaps
	for _, per := range gaps {
		b.At(per).Flows = Flows{}
	}
	return b
}

func TestComparisonsUseAllSharedMonths(t *testing.T) {
	rng, first, last := rand.New(rand.NewPCG(4, 1)), january-36, january+23
	for range 500 {
		var gaps []population.Period
		reported, oneIn := map[population.Period]bool{last: true}, 2+rng.IntN(30)
		for per := first; per < last; per++ {
			if reported[per] = rng.IntN(oneIn) > 0; !reported[per] {
				gaps = append(gaps, per)
			}
		}
		p := NewPlace("", "", today, skipping(first, last, 1, gaps...))
		to := last - population.Period(rng.IntN(12))
		from := to - population.Period(rng.IntN(18))
		shared, whole, earlier := 0, true, reported[from-12]
		for per := from; per <= to; per++ {
			whole = whole && reported[per]
			if reported[per] && reported[per-12] {
				shared++
			}
		}
		now, then := p.Matched(from, to, from-12, to-12)
		if a, b := now.Sum(from, to), then.Sum(from-12, to-12); a.n(Births) != shared || b.n(Births) != shared || a.Months != shared || b.Months != shared {
			t.Fatalf("%s to %s with the gaps %v: got %d births in %d months and %d in %d, want %d", from, to, gaps, a.n(Births), a.Months, b.n(Births), b.Months, shared)
		}
		if got := p.Throughout(from, to).NumBooks() == 1; got != whole {
			t.Fatalf("%s to %s with the gaps %v: got Throughout = %v, want %v", from, to, gaps, got, whole)
		}
		if got := p.Followed(from-1, to).NumBooks() == 1; got != whole {
			t.Fatalf("%s to %s with the gaps %v: got Followed = %v, want %v", from, to, gaps, got, whole)
		}
		if now, _ := p.Matched(from, to, from-12, from-12); (now.NumBooks() == 1) != (whole && earlier) {
			t.Fatalf("%s to %s with the gaps %v: got %d books that compare with one month, want one: %v", from, to, gaps, now.NumBooks(), whole && earlier)
		}
	}
}

func TestTrendKeepsABookWithAnEarlierGap(t *testing.T) {
	p := NewPlace("", "", today, constant(january+12, january+23, 1), skipping(january-36, january+23, 10, january+5))
	if steady, from, to := p.Steady(january + 23); steady.NumBooks() != 2 || from != january+12 || to != january+23 {
		t.Errorf("got %d books from %s to %s, want both in 2026", steady.NumBooks(), from, to)
	}
}

// A skipped month has no checks of the elderly, so the other year would look better.
func TestElderlyChecksAreNotComparedOverGaps(t *testing.T) {
	b := skipping(january, january+23, 1, january+17)
	b.Span.Closed = january + 16
	for i := range b.Months {
		m := &b.Months[i]
		m.Persons[population.Male][70], m.Events[ElderlyChecked], m.Examined[0] = 100, 1, 1
	}
	p := NewPlace("", "", today, b)
	check, _ := ByCode("elderly_check")
	_, then := p.Matched(january+12, january+23, january, january+11)
	if all, matched := check.Of(p.Sum(january, january+11)), check.Of(then.Sum(january, january+11)); !all.Known || matched.Known {
		t.Errorf("got %+v for the year and %+v for the comparison, want only the first known", all, matched)
	}
}

func TestAnEventInAnOpenMonthDoesNotLowerElderlyChecks(t *testing.T) {
	closed, typing := constant(january, january+11, 1), constant(january, january+10, 1)
	for _, b := range []Book{closed, typing} {
		b.At(january).Events[ElderlyChecked], b.At(january + 11).Persons[population.Male][70] = 1, 100
	}
	closed.At(january + 11).Examined[0] = 10
	typing.Span.Last, typing.At(january + 11).Events[Deaths] = january+11, 1
	check, _ := ByCode("elderly_check")
	if got := check.Of(NewPlace("", "", today, closed, typing).Sum(january+11, january+11)); got.Value != 10 {
		t.Errorf("got %v%%, want 10%%", got.Value)
	}
}

func TestFallIsPartialIfTheYearBeforeIs(t *testing.T) {
	fall, _ := ByCode("sex_ratio_at_birth_fall")
	for name, c := range map[string]struct {
		other   Book
		partial bool
	}{
		"both years":              {constant(january, january+23, 2), false},
		"opened in the base year": {constant(january+11, january+23, 2), true},
		"opened after it":         {constant(january+12, january+23, 2), true},
		"a gap in it":             {skipping(january, january+23, 2, january+3), true},
	} {
		whole := constant(january, january+23, 2)
		for i := range whole.Months {
			whole.Months[i].Events[Boys], whole.Months[i].Events[Girls] = 1, 1
		}
		if got := fall.Of(NewPlace("", "", today, whole, c.other).Sum(january+12, january+23)); !got.Known || got.Partial != c.partial {
			t.Errorf("%s: got %+v, want partial: %v", name, got, c.partial)
		}
	}
}

func TestWomenOfUnknownAgeDoNotRaiseFertility(t *testing.T) {
	b := constant(january, january+11, 2)
	for i := range b.Months {
		b.Months[i].Persons[population.Female][22], b.Months[i].Persons[population.Female][UnknownAge], b.Months[i].Mothers[4] = 500, 500, 1
	}
	if f := fertility(reading{Sum: NewPlace("", "", today, b).Sum(january, january+11)}); math.Abs(f.Value-5*24/1000.) > 1e-9 || f.Unknown != 12 {
		t.Errorf("got %+v, want 0.12 with 12 unknown mothers", f)
	}
}

// TestSuccessorDoesNotLowerElderlyChecks replaces a book in October. Each book checks 5 of its 100 elderly a month.
func TestSuccessorDoesNotLowerElderlyChecks(t *testing.T) {
	other, successor := constant(january, january+23, 1), constant(january+9, january+23, 1)
	successor.Successor = true
	for _, b := range []Book{other, successor} {
		for i := range b.Months {
			m := &b.Months[i]
			m.Persons[population.Male][70], m.Events[ElderlyChecked] = 100, 5
			for since := range min(i+1, len(m.Examined)) {
				m.Examined[since] = 5
			}
		}
	}
	check, _ := ByCode("elderly_check")
	for year, unrecorded := range []int{1, 0} {
		from := january + population.Period(12*year)
		if got := check.Of(NewPlace("", "", today, other, successor).Sum(from, from+11)); got.Value != 60 || got.Unrecorded != unrecorded {
			t.Errorf("year %d: got %v%% with %d books left out, want 60%% with %d", year, got.Value, got.Unrecorded, unrecorded)
		}
	}
}

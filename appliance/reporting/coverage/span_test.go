package coverage

import (
	"math/rand/v2"
	"slices"
	"testing"

	"tramxa/appliance/population"
)

// Every method of a span, also of a clipped one, agrees with the set of its reported months.
func TestSpanAgreesWithReportedMonths(t *testing.T) {
	rng, first := rand.New(rand.NewPCG(3, 1)), population.MonthPeriod(2025, 1)
	month := func() population.Period { return first + population.Period(rng.IntN(12)) }
	for range 2000 {
		s := Span{Opened: first.First(), Today: (first + 13).First()}
		if rng.IntN(2) == 0 {
			s.Closed = min(month(), month())
		}
		var reported, gaps []population.Period
		for p := first; p < first+12; p++ {
			if p > s.Closed && rng.IntN(2) == 0 {
				gaps = append(gaps, p)
			} else {
				reported, s.Last, s.Gaps = append(reported, p), p, gaps
			}
		}
		within := func(from, to population.Period) []population.Period {
			return slices.DeleteFunc(slices.Clone(reported), func(p population.Period) bool { return p < from || p > to })
		}
		if from, to := month(), month(); from <= to {
			s, reported = s.Clip(from, to), within(from, to)
		}
		from, to := month(), month()
		from, to = min(from, to), max(from, to)
		want := within(from, to)

		var contained, inRuns []population.Period
		for p := from; p <= to; p++ {
			if s.Days(p) > 0 {
				contained = append(contained, p)
			}
		}
		for a, b := range s.Runs(from, to) {
			for p := a; p <= b; p++ {
				inRuns = append(inRuns, p)
			}
		}
		if !slices.Equal(contained, want) || !slices.Equal(inRuns, want) {
			t.Fatalf("%+v, %s to %s: got days in %v and runs of %v, want %v", s, from, to, contained, inRuns, want)
		}
		if got, until := s.LastThrough(to), within(0, to); len(until) > 0 && got != slices.Max(until) || len(until) == 0 && got >= s.First() {
			t.Fatalf("%+v: got LastThrough(%s) = %s, want the last of %v", s, to, got, until)
		}
		if got, whole := s.State(from, to), len(want) == int(to-from)+1; (got == Open || got == Closed) != whole {
			t.Fatalf("%+v, %s to %s: got %s with the months %v", s, from, to, got, want)
		}
		if n := len(s.Gaps); n > 0 && (s.Gaps[0] < s.First() || s.Gaps[n-1] >= s.Last) {
			t.Fatalf("got %+v, want gaps between the opening and the last month", s)
		}
	}
}

package questions

import (
	"slices"
	"strconv"
	"strings"

	"tramxa/appliance/population"
)

// A span is an inclusive range of numbers on a scale, or of months since a January.
type span struct{ from, to int }

func (s span) intersect(other span) span { return span{max(s.from, other.from), min(s.to, other.to)} }

func (s span) includes(other span) bool { return s.from <= other.from && other.to <= s.to }

// spanOfNumbers returns the span for a key such as "7", "15-49" or "80+". Other keys stand for unknownNumber.
func spanOfNumbers(key string) span {
	first, last, isRange := strings.Cut(strings.Replace(key, "+", "-", 1), "-")
	from, err := strconv.Atoi(first)
	if err != nil {
		return span{unknownNumber, unknownNumber}
	}
	if !isRange {
		return span{from, from}
	}
	to, err := strconv.Atoi(last)
	if err != nil {
		to = max(from, unknownNumber-1)
	}
	return span{from, to}
}

// agesOfYears returns the ages, at the end of year, of those born in the years of a key such as "1990-1994".
func agesOfYears(key string, year int) span {
	born := spanOfNumbers(key)
	if born.from == unknownNumber {
		return born
	}
	if strings.HasSuffix(key, "+") {
		born.to = year
	}
	return span{max(0, year-born.to), min(year-born.from, unknownNumber-1)}
}

// spanOfMonths returns the span for a key such as "2025", "2025-Q2" or "2025-04".
func spanOfMonths(key string, january population.Period) span {
	digits, part, _ := strings.Cut(key, "-")
	year, _ := strconv.Atoi(digits)
	n, err := strconv.Atoi(strings.TrimPrefix(part, "Q"))
	first := 12 * (year - january.Year())
	switch {
	case err != nil:
		return span{first, first + 11}
	case part[0] == 'Q':
		return span{first + 3*n - 3, first + 3*n - 1}
	}
	return span{first + n - 1, first + n - 1}
}

// classes returns the published classes of s.
func (s scale) classes() (list []span) {
	from := 0
	for _, next := range append(slices.Clip(s.starts), unknownNumber, unknownNumber+1) {
		list, from = append(list, span{from, next - 1}), next
	}
	return list
}

// periods divides n months into spans of a length.
func periods(n, length int) (list []span) {
	for from := 0; from < n; from += length {
		list = append(list, span{from, from + length - 1})
	}
	return list
}

// within returns the class that includes s, or s if there is none.
func (s span) within(classes []span) span {
	for _, c := range classes {
		if c.includes(s) {
			return c
		}
	}
	return s
}

// A numberSet reports, for each number or month from 0, whether it is a member.
type numberSet []bool

// setOf returns the set of the numbers below size that are in any of the spans.
func setOf(size int, spans ...span) numberSet {
	set := make(numberSet, size)
	for n := range set {
		set[n] = slices.ContainsFunc(spans, func(s span) bool { return s.from <= n && n <= s.to })
	}
	return set
}

// intersect returns the members of set that are in s.
func (set numberSet) intersect(s span) numberSet {
	both := setOf(len(set), s)
	for n := range both {
		both[n] = both[n] && set[n]
	}
	return both
}

// includes reports whether set has all members of other.
func (set numberSet) includes(other numberSet) bool {
	for n := range other {
		if other[n] && !set[n] {
			return false
		}
	}
	return true
}

// rounded returns the sets that result from completing, or from removing, the classes that set has only in part. If
// single is set and set extends over several classes, it also rounds each of those classes alone.
func (set numberSet) rounded(classes []span, single bool) (sets []numberSet) {
	var partial []span
	touched := 0
	for _, c := range classes {
		if members := set[c.from : c.to+1]; slices.Contains(members, true) {
			if touched++; slices.Contains(members, false) {
				partial = append(partial, c)
			}
		}
	}
	round := func(classes ...span) {
		for _, member := range []bool{true, false} {
			other := slices.Clone(set)
			for _, c := range classes {
				for n := c.from; n <= c.to; n++ {
					other[n] = member
				}
			}
			if slices.Contains(other, true) && !slices.ContainsFunc(sets, func(s numberSet) bool { return slices.Equal(s, other) }) {
				sets = append(sets, other)
			}
		}
	}
	round(partial...)
	if single && touched > 1 {
		for _, c := range partial {
			round(c)
		}
	}
	return sets
}

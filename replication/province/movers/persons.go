package movers

import (
	"cmp"
	"maps"
	"slices"

	"tramxa/appliance/exchange/unmatched"
	"tramxa/appliance/lib/smallsort"
	"tramxa/appliance/match"
)

// This file decides which records in different registers belong to one person.

// A tie is the evidence that the two records of a pair are one person.
type tie struct {
	by      Evidence
	certain bool    // the evidence needs no confirmation
	moved   bool    // a departure of one record is paired with an arrival of the other
	clash   bool    // two different persons have one number
	denied  [2]bool // by side: its commune answered "two persons", and the numbers are not equal
}

func (t *tie) holds() bool { return !t.clash && !t.denied[0] && !t.denied[1] }

// identify records that a move shows a and b to be one person.
func (s *settlement) identify(a, b PersonRef, by Evidence) *tie {
	p := pairOf(a, b)
	if s.same[p] == nil {
		s.same[p] = &tie{by: by, certain: true}
	}
	return s.same[p]
}

// identifyRest adds the pairs that match without a move, and reads the communes' answers about all pairs.
func (s *settlement) identifyRest() {
	for p, w := range s.pairs {
		t := s.same[p]
		if t == nil {
			by, score := s.matchScore(p[0], p[1], s.amongAll)
			if w.Has(match.NumberSame) && by == BySimilarity {
				t = &tie{by: ByNumber, clash: true}
			} else if score >= match.MatchThreshold {
				t = &tie{by: by, certain: score >= matchThreshold}
			} else {
				continue
			}
			s.same[p] = t
		}
		if !t.moved || !s.line(p[0]).departed() && !s.line(p[1]).departed() { // most pairs are plain moves
			t.denied = s.denials(p)
		}
	}
}

// denials reports for each side of p whether it answered "two persons" to any question about p. The answer has
// no effect while the records have one personal number.
func (s *settlement) denials(p pair) (sides [2]bool) {
	if s.pairs[p].Has(match.NumberSame) {
		return sides
	}
	for _, number := range [...]uint64{s.pairNumber(Duplicate, p), s.pairNumber(Death, p), s.pairNumber(Death, pair{p[1], p[0]}), s.pairNumber(DeathTwice, p)} {
		for i, x := range p {
			sides[i] = sides[i] || s.answer(s.books[x.Station], number) == unmatched.Denied
		}
	}
	return sides
}

// persons maps each record to all records of its person. It omits records that are alone.
type persons map[PersonRef][]PersonRef

func (all persons) of(x PersonRef) []PersonRef {
	if records := all[x]; records != nil {
		return records
	}
	return []PersonRef{x}
}

// group joins records into persons, first by an equal personal number, then by the other certain ties, and then
// by the rest. It never joins two records that a commune has told apart, even through a third.
func (s *settlement) group() (byNumber, likely persons) {
	pairs := slices.Collect(maps.Keys(s.same))
	smallsort.Func(pairs, func(p, q pair) int { return cmp.Or(p[0].compare(q[0]), p[1].compare(q[1])) })
	join := func(all persons, by func(pair) bool) persons {
		for _, p := range pairs {
			a, b := all.of(p[0]), all.of(p[1])
			if !by(p) || !s.same[p].holds() || a[0] == b[0] || s.apart(a, b) {
				continue
			}
			records := slices.Concat(a, b)
			for _, x := range records {
				all[x] = records
			}
		}
		return all
	}
	byNumber = join(persons{}, func(p pair) bool { return s.pairs[p].Has(match.NumberSame) && !areStrangers(s.pairs[p].Reasons) })
	likely = join(maps.Clone(byNumber), func(p pair) bool { return s.same[p].certain })
	return byNumber, join(likely, func(p pair) bool { return !s.same[p].certain })
}

func (s *settlement) apart(a, b []PersonRef) bool {
	for _, x := range a {
		for _, y := range b {
			if t := s.same[pairOf(x, y)]; t != nil && !t.holds() {
				return true
			}
		}
	}
	return false
}

package worklist

import (
	"slices"

	"tramxa/appliance/match"
	"tramxa/appliance/population"
	"tramxa/appliance/register"
)

// A pair is a possible duplicate, with the state of its two persons.
type pair struct {
	match.Duplicate
	State pairState
}

type pairState struct {
	Open         bool             // nobody has decided it
	Heads        bool             // both persons head a household that has other members
	Homes, Areas [2]population.ID // the last ones
	Active       bool             // both persons are residents
	Namesakes    bool             // see match.AreNamesakes
}

// homes returns the two households in ascending order.
func (s pairState) homes() [2]population.ID {
	return [2]population.ID{min(s.Homes[0], s.Homes[1]), max(s.Homes[0], s.Homes[1])}
}

// stateOf reads the present state of a suspected pair. It is zero if the pair is resolved.
func stateOf(v *register.View, d match.Duplicate) (s pairState) {
	if s.Open = len(match.UnresolvedDuplicates(v, []match.Duplicate{d})) > 0; !s.Open {
		return s
	}
	a, b := v.Person(d.A), v.Person(d.B)
	for i, p := range [...]*population.Person{a, b} {
		s.Homes[i] = p.LastStay().Household
		if h := v.Household(s.Homes[i]); h != nil {
			s.Areas[i] = h.Area
		}
	}
	s.Active = a.Active() && b.Active()
	s.Heads = s.Active && s.Homes[0] != s.Homes[1] && !MayLeave(v, a) && !MayLeave(v, b)
	s.Namesakes = match.AreNamesakes(v, a, b)
	return s
}

// MayLeave reports whether p can be removed from its household: p is not the head, or lives alone.
func MayLeave(v *register.View, p *population.Person) bool {
	h := v.Household(p.Household())
	return h == nil || h.Head != p.ID || len(v.Members(h.ID)) == 1
}

// pairsOf adds the states to found. It reuses those in was that concern none of the stale persons and households.
func pairsOf(v *register.View, found []match.Duplicate, was []pair, stale idSet) []pair {
	known := make(map[[2]population.ID]pairState, len(was))
	for _, p := range was {
		if !stale[p.A] && !stale[p.B] && !stale[p.State.Homes[0]] && !stale[p.State.Homes[1]] {
			known[[2]population.ID{p.A, p.B}] = p.State
		}
	}
	pairs := make([]pair, len(found))
	for i, d := range found {
		s, ok := known[[2]population.ID{d.A, d.B}]
		if !ok {
			s = stateOf(v, d)
		}
		pairs[i] = pair{d, s}
	}
	return pairs
}

// A Group is one decision: a pair of persons, or two households that appear to be duplicates, with all their pairs.
type Group struct {
	match.Duplicate
	With []match.Duplicate // the other pairs; non-nil if the households are duplicates
}

// Has reports whether a person is in one of the group's pairs.
func (g Group) Has(person population.ID) bool {
	has := func(d match.Duplicate) bool { return d.A == person || d.B == person }
	return has(g.Duplicate) || slices.ContainsFunc(g.With, has)
}

// Duplicates returns the undecided duplicates, likeliest first: those below match.DuplicateThreshold if lessSure is
// set, and otherwise the others. If the heads of two households are the same person, the households must be merged
// as a whole, so their pairs form one group.
func (l *Lists) Duplicates(lessSure bool) (groups []Group) {
	open := slices.DeleteFunc(slices.Clone(l.pairs), func(p pair) bool { return !p.State.Open || p.BelowThreshold() != lessSure })
	with := make(map[[2]population.ID][]match.Duplicate)
	for _, p := range open {
		if p.State.Heads {
			with[p.State.homes()] = []match.Duplicate{}
		}
	}
	open = slices.DeleteFunc(open, func(p pair) bool {
		h := p.State.homes()
		joins := with[h] != nil && p.State.Active && !p.State.Heads
		if joins {
			with[h] = append(with[h], p.Duplicate)
		}
		return joins
	})
	for _, p := range open {
		g := Group{Duplicate: p.Duplicate}
		if p.State.Heads {
			g.With = with[p.State.homes()]
		}
		groups = append(groups, g)
	}
	return groups
}

// Namesakes returns the undecided likely pairs that are evidently two persons.
func (l *Lists) Namesakes() (list []match.Duplicate) {
	shared := make(map[[2]population.ID]int)
	for _, p := range l.pairs {
		if p.State.Open && !p.BelowThreshold() {
			shared[p.State.homes()]++
		}
	}
	for _, p := range l.pairs {
		// A second pair in the same two households suggests one family that is listed twice.
		if p.State.Namesakes && !p.BelowThreshold() && shared[p.State.homes()] == 1 {
			list = append(list, p.Duplicate)
		}
	}
	return list
}

// DuplicatesIn returns the undecided likely pairs of which a person lives, or last lived, in an area.
func (l *Lists) DuplicatesIn(area population.ID) (list []match.Duplicate) {
	for _, p := range l.pairs {
		if p.State.Open && !p.BelowThreshold() && slices.Contains(p.State.Areas[:], area) {
			list = append(list, p.Duplicate)
		}
	}
	return list
}

// DuplicatesOf returns the other persons of a person's undecided likely pairs.
func (l *Lists) DuplicatesOf(person population.ID) (others []population.ID) {
	for i := range l.pairs {
		switch p := &l.pairs[i]; {
		case !p.State.Open || p.BelowThreshold():
		case p.A == person:
			others = append(others, p.B)
		case p.B == person:
			others = append(others, p.A)
		}
	}
	return others
}

package query

import (
	"slices"

	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/appliance/reporting/facts"
)

// A limit selects the rows of the facts that a limited view allows. It depends on where persons and
// households are today, and not on where they were in the months of the question.
type limit struct {
	view                *register.View
	persons, households []bool                 // by index in the facts
	former              map[population.ID]bool // the areas in which those rows are in the months of the question
}

func newLimit(v *register.View, f *facts.Facts, from, to population.Period) (*limit, error) {
	l := &limit{v, make([]bool, len(f.Persons)), make([]bool, len(f.Households)), make(map[population.ID]bool)}
	rows := func(fn func(person, household uint32, area uint16, asked bool)) {
		for _, spells := range []facts.Spells{f.Residents, f.Visitors} {
			for i := range spells {
				s := &spells[i]
				fn(s.Person, s.Household, s.Area, s.From <= to && to < s.To)
			}
		}
		for e := range f.Events.All() {
			fn(e.Person, e.Household, e.Area, from <= e.Period && e.Period <= to)
		}
	}
	// To save reads, ask only about households that are, or have been, in one of the areas.
	mine, seen := make([]bool, len(f.Areas)), make([]bool, len(f.Households))
	for i, id := range f.Areas {
		mine[i] = !v.HidesArea(id)
	}
	for _, area := range v.OnlyAreas() {
		for _, h := range v.HouseholdsOf(area) {
			if i, ok := slices.BinarySearch(f.Households, h.ID); ok {
				seen[i], l.households[i] = true, true
			}
		}
	}
	rows(func(_, household uint32, area uint16, _ bool) {
		if mine[area] && !seen[household] {
			seen[household], l.households[household] = true, v.Household(f.Households[household]) != nil
		}
	})
	// Likewise, ask only about persons who have been in one of the households.
	read := make([]bool, len(f.Persons))
	rows(func(person, household uint32, _ uint16, _ bool) {
		if l.households[household] && !read[person] {
			read[person], l.persons[person] = true, v.Person(f.Persons[person]) != nil
		}
	})
	rows(func(person, household uint32, area uint16, asked bool) {
		if asked && (l.persons[person] || l.households[household]) {
			l.former[f.Areas[area]] = true
		}
	})
	return l, v.Err()
}

package match

import "tramxa/appliance/population"

// Persons is the part of a book that Identify reads.
type Persons interface {
	Person(id population.ID) *population.Person
	ByNumber(norm string) []population.ID
}

// Identify returns the id that the book has for a person who comes from another commune, or 0
// if the person is new. Stations of two provinces may have minted the same id, so m.ID counts
// only if the facts agree. A person who had to get another id here is found by number and name.
func Identify(book Persons, m population.Member) population.ID {
	if p := book.Person(m.ID); p != nil && Agree(p.Facts, m.Facts) {
		return m.ID
	}
	if m.Number == "" {
		return 0
	}
	for _, id := range book.ByNumber(m.Number) {
		if p := book.Person(id); p != nil && p.Exists() && p.Same == 0 && population.Key2(p.Name) == population.Key2(m.Name) {
			return id
		}
	}
	return 0
}

// Agree reports whether two records that share an id describe one person.
// An equal number needs an equal name or date of birth beside it. Without one, the name must be
// equal and nothing may conflict. It errs towards two persons, which can be merged later.
func Agree(a, b population.Facts) bool {
	name := population.Key2(a.Name) == population.Key2(b.Name)
	switch {
	case a.Number != "" && a.Number == b.Number:
		return name || a.Born.Exact() && a.Born == b.Born
	case a.Number != "" && len(a.Number) == len(b.Number): // a 9-digit number may have been replaced by one of 12
		return false
	case a.Sex != population.SexUnknown && b.Sex != population.SexUnknown && a.Sex != b.Sex:
		return false
	}
	return name && a.Born.Year == b.Born.Year && a.Born.Before(b.Born) != population.Yes && b.Born.Before(a.Born) != population.Yes
}

package forms

import (
	"strings"

	"tramxa/appliance/population"
	"tramxa/appliance/rules"
)

// mayReturn reports whether the form's person can return, keeping the old ID and its history.

func (s *Subject) mayReturn() bool { return CanReturn(s.Person) }

// CanReturn reports whether p is a former resident who has neither died nor been merged into
// another person.
func CanReturn(p *population.Person) bool {
	return p != nil && p.Exists() && !p.Active() && !p.Dead && p.Same == 0
}

// LastHousehold returns the household that the person left, or 0 if it is closed and cannot be reopened.
func (s *Subject) LastHousehold() population.ID {
	last := s.Person.Stays[len(s.Person.Stays)-1].Household
	if h := s.V.Household(last); h == nil || h.Closed && !rules.CanReopen(s.V, s.Person, last) {
		return 0
	}
	return last
}

// fillReturn fills the inputs that start with prefix with the last known data of a returning person.
func fillReturn(prefix string, sub *Subject, set func(string, string)) {
	if !sub.mayReturn() {
		return
	}
	p := sub.Person
	m := population.Member{ID: p.ID, Relation: p.Relation, Facts: p.Facts}
	switch {
	case sub.Household == nil || len(sub.Members) == 0:
		m.Relation = population.RelHead
	case m.Relation == population.RelHead:
		m.Relation = 0 // the household has another head now
	}
	for path, value := range ValuesOf(population.Arrival{Member: m}) {
		if column, ok := strings.CutPrefix(path, "member."); ok {
			set(prefix+column, value)
		}
	}
}

// oldID adds the ID of a returning person to the entry.
func (rd *Parser) oldID() {
	member, ok := rd.tree["member"].(map[string]any)
	if id := rd.get("member.id"); ok && id != "" && rd.target == 0 && rd.form.Kind != population.KindPersonRegistered {
		member["id"] = id
	}
}

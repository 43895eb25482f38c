package forms

import (
	"strings"

	"tramxa/appliance/population"
	"tramxa/appliance/rules"
)

// Who left and comes back is the same person: the arrival is written under the
// old id, and one record has the whole history.

// mayReturn reports whether the person of the form has left and can come back.
func (s *Subject) mayReturn() bool { return Gone(s.Person) }

// Gone reports whether somebody was in the book, left it and may come back.
func Gone(p *population.Person) bool {
	return p != nil && p.Exists() && !p.Active() && !p.Dead && p.Same == 0
}

// LastHome is the household the person left, when somebody can be put in it; 0
// when not.
func (s *Subject) LastHome() population.ID {
	last := s.Person.Stays[len(s.Person.Stays)-1].Household
	if h := s.V.Household(last); h == nil || h.Closed && !rules.CanReopen(s.V, s.Person, last) {
		return 0
	}
	return last
}

// fillReturn shows the person of the form as the book last knew him, under the
// inputs that begin with prefix.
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
		m.Relation = 0 // somebody else is the head now
	}
	for path, value := range Flatten(population.Arrival{Member: m}) {
		if column, ok := strings.CutPrefix(path, "member."); ok {
			set(prefix+column, value)
		}
	}
}

// oldID puts the id of who comes back into the entry.
func (rd *Reading) oldID() {
	member, ok := rd.tree["member"].(map[string]any)
	if id := rd.get("member.id"); ok && id != "" && rd.target == 0 && rd.form.Kind != population.KindPersonRegistered {
		member["id"] = id
	}
}

package stafflist

import (
	"slices"

	"tramxa/appliance/population"
	"tramxa/appliance/population/territory"
)

// A Namesake is an earlier row, or a collaborator of the book, that shares only its name with a row. One woman may serve
// two areas, but a commune may as well have two collaborators called Nguyễn Thị Lan. A wrong guess would
// give one of them the other's pay and households, so the row waits for the user's answer.
type Namesake struct {
	Line         int                    // of the earlier row, or 0
	Collaborator territory.Collaborator // if Line is 0
}

// A person is the rows of a list that are about one collaborator.
type person []*Outcome

// identify matches each row to an existing or new collaborator, or gives it the Reason why it cannot.
// It never renames a collaborator: another name for an area is another person.
func (p *Plan) identify(m *territory.Map, o Options) {
	people := p.groupRows(m, o)

	bound := make(map[uint32]bool)
	bind := func(rows person, c territory.Collaborator) {
		bound[c.Number] = true
		for _, r := range rows {
			r.who = &c
		}
	}
	for _, rows := range people {
		for _, r := range rows {
			if n := holder(m, r); n != 0 && r.who == nil && !bound[n] {
				bind(rows, m.Collaborator(n, territory.Now))
			}
		}
	}

	// The book knows none of the others in their areas.
	next := m.NextCollaboratorNumber()
	for _, rows := range people {
		first := rows[0]
		if first.who != nil {
			continue
		}

		namesakes := slices.DeleteFunc(m.Collaborators(), func(c territory.Collaborator) bool {
			return bound[c.Number] || c.Left || !sameName(c.Name, first.Name)
		})
		same, answered := o.Same[first.index]
		if len(namesakes) == 0 || first.Namesake != nil { // a row is asked once, and she was called another person
			same, answered = false, true
		} else {
			first.Namesake = &Namesake{Collaborator: namesakes[0]}
		}

		switch {
		case answered && !same:
			bind(rows, territory.Collaborator{Number: next, Name: first.Name})
			first.New = true
			next++
		case !answered:
			rows.hold(Unanswered)
		case len(namesakes) > 1:
			rows.hold(WhichPerson)
		default:
			bind(rows, namesakes[0])
		}
	}
}

func (rows person) hold(why Reason) {
	for _, r := range rows {
		r.Reason = why
	}
}

// groupRows returns the accepted rows by person. It holds a row whose question has no answer.
func (p *Plan) groupRows(m *territory.Map, o Options) (people []person) {
	for i := range p.Rows {
		r := &p.Rows[i]
		if r.Reason != "" {
			continue
		}

		find := func(want population.TriState) int {
			return slices.IndexFunc(people, func(rows person) bool { return rows.includes(m, r) == want })
		}
		at := find(population.Yes)
		if maybe := find(population.Maybe); at < 0 && maybe >= 0 {
			r.Namesake = &Namesake{Line: people[maybe][0].Line}
			same, answered := o.Same[i]
			if !answered {
				r.Reason = Unanswered
				continue
			}
			if same {
				at = maybe
			}
		}

		if at < 0 {
			people = append(people, person{r})
		} else {
			people[at] = append(people[at], r)
		}
	}
	return people
}

// includes reports whether row r is about the same person as the rows. The first of them that has evidence decides.
func (rows person) includes(m *territory.Map, r *Outcome) population.TriState {
	for _, other := range rows {
		if same := samePerson(m, other, r); same != population.Maybe {
			return same
		}
	}
	return population.Maybe
}

// samePerson reports whether two rows are about one person. Beside the name, it needs the same collaborator of the
// book, the same birth date or phone number, or the same area.
func samePerson(m *territory.Map, a, b *Outcome) population.TriState {
	yesIf := func(same bool) population.TriState {
		if same {
			return population.Yes
		}
		return population.No
	}
	if !sameName(a.Name, b.Name) {
		return population.No
	}

	holderA, holderB := holder(m, a), holder(m, b)
	inBook := holderA != 0 && holderB != 0
	identityA, identityB := a.Cells[colIdentity], b.Cells[colIdentity]
	switch {
	case inBook && holderA != holderB:
		return population.No
	case identityA != "" && identityB != "":
		return yesIf(identityA == identityB)
	case inBook || slices.ContainsFunc(a.Areas, b.has):
		return population.Yes
	}
	return population.Maybe
}

func sameName(a, b string) bool { return population.SpellingKey(a) == population.SpellingKey(b) }

// holder returns the collaborator who has the row's name and has or had one of the row's areas, or 0.
func holder(m *territory.Map, r *Outcome) uint32 {
	for _, id := range r.Areas {
		for _, a := range slices.Backward(m.Assignments(id)) {
			if sameName(a.Collaborator.Name, r.Name) {
				return a.Collaborator.Number
			}
		}
	}
	return 0
}

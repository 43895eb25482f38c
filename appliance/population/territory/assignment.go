package territory

import (
	"slices"

	"tramxa/appliance/population"
)

// term is the start of one collaborator's assignment to an area.
type term struct {
	who     uint32 // 0 if unassigned
	undated bool   // from an entry about a user; its day is the day it was recorded
	stamp
}

func (a *area) holder() uint32 {
	if len(a.terms) == 0 {
		return 0
	}
	return a.terms[len(a.terms)-1].who
}

// assignee returns the collaborator whom t assigns. If no entry defines her, only Number is set.
func (m *Map) assignee(t term, on population.Date) Collaborator {
	c := m.Collaborator(t.who, on)
	c.Number = t.who
	return c
}

// assign assigns the area to a collaborator from a stated date. It removes later assignments that have
// no stated date, only the day on which they were entered.
func (a *area) assign(who uint32, at stamp) {
	a.terms = slices.DeleteFunc(a.terms, func(t term) bool { return t.undated && t.day > at.day })
	a.terms = slices.Insert(a.terms, indexOn(a.terms, at.day)+1, term{who: who, stamp: at})
}

// claim appends an assignment without a stated date, which takes effect even if the clock was wrong.
func (a *area) claim(who uint32, at stamp) {
	if n := len(a.terms); n > 0 {
		at.day = max(at.day, a.terms[n-1].day)
	}
	a.terms = append(a.terms, term{who, true, at})
}

// foldTerms applies the entries that assign areas to collaborators, in journal order.
func (m *Map) foldTerms() {
	named := make(map[*area]uint32)           // by the area's newest AreaDefined
	lists := make(map[uint32][]population.ID) // by each user's newest entry
	sharing := make(map[*area][]uint32)       // users who list the area, since its last dated term
	user := func(l Entry, n uint32, areas []population.ID) {
		at := stamp{firstDay(l.Recorded), l.Seq}
		for _, id := range lists[n] {
			a := m.areas[id]
			if a == nil || slices.Contains(areas, id) {
				continue
			}
			sharing[a] = slices.DeleteFunc(sharing[a], func(u uint32) bool { return u == n })
			if a.holder() == m.resolve(n) {
				var next uint32
				if rest := sharing[a]; len(rest) > 0 {
					next = m.resolve(rest[len(rest)-1])
				}
				a.claim(next, at)
			}
		}
		for _, id := range areas {
			if a := m.areas[id]; a != nil && !slices.Contains(lists[n], id) {
				sharing[a] = append(sharing[a], n)
				if a.holder() != m.resolve(n) {
					a.claim(m.resolve(n), at)
				}
			}
		}
		lists[n] = areas
	}
	for _, l := range m.entries {
		switch e := l.Entry.(type) {
		case population.UserCreated:
			user(l, e.Number, e.Areas)
		case population.UserChanged:
			user(l, e.Number, e.Areas)
		case population.AreaDefined:
			a := m.areas[e.ID]
			old := named[a]
			named[a] = e.Collaborator
			if e.Collaborator != old && (e.Collaborator != 0 || a.holder() == m.resolve(old)) {
				i := slices.IndexFunc(a.defs, func(d definition) bool { return d.seq == l.Seq })
				a.assign(m.resolve(e.Collaborator), a.defs[i].stamp)
				delete(sharing, a)
			}
		case population.AreasAssigned:
			for _, id := range e.Areas {
				if a := m.areas[id]; a != nil {
					a.assign(m.resolve(e.Collaborator), stamp{firstDay(e.Date), l.Seq})
					delete(sharing, a)
				}
			}
		}
	}
}

// AreasOf lists the areas, closed ones too, that are now assigned to a collaborator or user.
func (m *Map) AreasOf(n uint32) []population.ID {
	var ids []population.ID
	for _, a := range m.order {
		if n != 0 && a.holder() == m.resolve(n) {
			ids = append(ids, a.id)
		}
	}
	return ids
}

// Assignment is the collaborator of an area from a given day on.
type Assignment struct {
	Collaborator Collaborator // Number is 0 if unassigned
	From         population.Date
	Seq          uint64
}

// Assignments lists the collaborators that an area has had, oldest first.
func (m *Map) Assignments(id population.ID) []Assignment {
	a := m.areas[id]
	if a == nil {
		return nil
	}
	var list []Assignment
	for i, t := range a.terms {
		if i == 0 || t.who != a.terms[i-1].who {
			list = append(list, Assignment{m.assignee(t, Now), t.date(), t.seq})
		}
	}
	return list
}

//go:build !js

package offlinebook

import (
	"cmp"
	"maps"
	"slices"

	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/appliance/register/timeline"
)

// Options selects the data that Extract copies.
type Options struct {
	IDs    []population.ID
	Health bool            // include health data
	Today  population.Date // the station's date
}

// months is how long former residents and health entries stay in an extract. A birth may be
// reported for a mother who has died, and the rules must detect events that are reported twice.
const months = 12

// Extract returns the encoded offline book for the areas in a.
func Extract(v *register.View, a Options) ([]byte, error) {
	c := extractor{View: v, own: v.Within(a.IDs), people: make(map[population.ID]bool), homes: make(map[population.ID]bool), found: make(map[uint64]population.Entry)}
	if c.since = a.Today; c.since.Year > 0 {
		c.since.Year -= months / 12
	}
	for _, id := range a.IDs {
		for _, h := range v.HouseholdsOf(id) {
			c.home(h.ID)
		}
	}
	for _, id := range a.IDs {
		c.take(population.Ref{Type: population.TypeArea, ID: id})
	}
	for id := range c.homes {
		c.take(population.Ref{Type: population.TypeHousehold, ID: id})
	}
	for id := range c.people {
		c.take(population.Ref{Type: population.TypePerson, ID: id})
	}
	// Do this after all persons, because health adds a pregnancy end for each birth that the
	// extract lacks.
	for id := range c.people {
		if a.Health && v.MergedInto(id) == 0 {
			c.health(id)
		}
	}
	var list []population.LiveEntry
	for _, seq := range slices.Sorted(maps.Keys(c.found)) {
		list = append(list, population.LiveEntry{Seq: seq, Entry: c.found[seq]})
	}
	if err := v.Err(); err != nil {
		return nil, err
	}
	mint := population.Mint(1)
	if len(a.IDs) > 0 {
		mint = cmp.Or(a.IDs[0].Mint(), mint)
	}
	return Encode(mint, a.Today, list)
}

type extractor struct {
	*register.View
	own    *register.View // limited to the areas
	since  population.Date
	people map[population.ID]bool
	homes  map[population.ID]bool
	found  map[uint64]population.Entry
}

// home adds a household to the extract, with its members and those who recently died or left it.
func (c *extractor) home(id population.ID) {
	c.homes[id] = true
	for _, m := range c.Members(id) {
		c.people[m] = true
	}
	for _, l := range c.LiveEntries(population.Ref{Type: population.TypeHousehold, ID: id}) {
		for _, r := range l.Entry.Refs() {
			if r.Type != population.TypePerson || c.people[r.ID] {
				continue
			}
			p := c.own.Person(r.ID)
			if p == nil || p.Active() || len(p.Stays) == 0 {
				continue
			}
			if last := p.Stays[len(p.Stays)-1]; last.Household == id && last.To.Before(c.since) != population.Yes {
				c.people[r.ID] = true
			}
		}
	}
}

// take collects the entries about a person, household or area, omitting persons outside the extract.
func (c *extractor) take(ref population.Ref) {
	for _, l := range c.LiveEntries(ref) {
		if c.found[l.Seq] != nil {
			continue
		}
		if e := c.filter(l.Entry); e != nil {
			c.found[l.Seq] = population.Redact(WithKin(c.View, e))
		}
	}
}

// filter removes unselected persons from an entry. It returns nil if the entry is only about
// such a person.
func (c *extractor) filter(e population.Entry) population.Entry {
	one := func(id population.ID) population.Entry {
		if !c.people[id] {
			return nil
		}
		return e
	}
	placed := func(list []population.MemberRelation) []population.MemberRelation {
		return slices.DeleteFunc(slices.Clone(list), func(p population.MemberRelation) bool { return !c.people[p.Person] })
	}
	switch e := e.(type) {
	case population.HouseholdOpened:
		e.Members = slices.DeleteFunc(slices.Clone(e.Members), func(m population.Member) bool { return !c.people[m.ID] })
		return e
	case population.Departure:
		e.Persons = slices.DeleteFunc(slices.Clone(e.Persons), func(id population.ID) bool { return !c.people[id] })
		return e
	case population.MoveInside:
		e.Persons = placed(e.Persons)
		return e
	case population.HouseholdSplit:
		e.Persons = placed(e.Persons)
		return e
	case population.HouseholdJoined:
		e.Persons = placed(e.Persons)
		return e
	case population.HeadChanged:
		e.Relations = placed(e.Relations)
		return e
	case population.PersonRegistered:
		return one(e.Member.ID)
	case population.Birth:
		return one(e.Child.ID)
	case population.Arrival:
		return one(e.Member.ID)
	case population.ScopeCorrection:
		return one(cmp.Or(e.Member.ID, e.Person))
	}
	return e
}

// WithKin returns e with the inferred mother and spouse filled in for each person that e
// registers. A phone cannot infer them, because it lacks the entries about other areas.
func WithKin(v *register.View, e population.Entry) population.Entry {
	link := func(m *population.Member) {
		p := v.Person(m.ID)
		if p == nil {
			return
		}
		with := v.WithKin(p)
		if p.Mother == 0 {
			m.Mother = with.Mother
		}
		if p.Spouse == 0 && m.Spouse == 0 {
			m.Spouse = with.Spouse
		}
	}
	switch e := e.(type) {
	case population.HouseholdOpened:
		e.Members = slices.Clone(e.Members)
		for i := range e.Members {
			link(&e.Members[i])
		}
		return e
	case population.PersonRegistered:
		link(&e.Member)
		return e
	case population.Birth:
		link(&e.Child)
		return e
	case population.Arrival:
		link(&e.Member)
		return e
	case population.ScopeCorrection:
		link(&e.Member)
		return e
	}
	return e
}

// health collects the health entries that rules and forms need: the current contraceptive method, the
// numbers of children, and recent entries. Entries of merged duplicates get the person's ID. Of each
// entry it takes only what ForPhone returns, and nothing if the kind has no such method.
func (c *extractor) health(id population.ID) {
	records := timeline.MergedIDs(c, id)
	entries := append(timeline.LiveEntries(c, population.TypeHealth, id), timeline.LiveEntries(c, population.TypeChildren, id)...)
	if len(entries) == 0 {
		return
	}
	t := timeline.ForPerson(c, id)
	for _, l := range entries {
		inUse := t.OpenMethod() != nil && t.OpenMethod().Seq == l.Seq
		if !inUse && l.Entry.Kind() != population.KindChildrenReported && l.Entry.When().Before(c.since) == population.Yes {
			continue
		}
		shared, ok := l.Entry.(interface{ ForPhone() population.Entry })
		if !ok {
			continue
		}
		c.found[l.Seq] = population.MapIDs(population.Redact(shared.ForPhone()), func(o population.ID) population.ID {
			if slices.Contains(records, o) {
				return id
			}
			return o
		})
	}
	for _, g := range t.Pregnancies {
		if g.End == timeline.ByBirth && c.found[g.EndSeq] == nil && g.To.Before(c.since) != population.Yes {
			c.found[g.EndSeq] = population.PregnancyEnded{Person: id, Date: g.To, Outcome: timeline.BornElsewhere}
		}
	}
}

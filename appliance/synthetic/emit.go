package synthetic

import (
	"fmt"

	"tramxa/appliance/population"
)

// emit allocates the ids and builds the entries of the start date.
func (c *Commune) emit() {
	d := newRNG(c.opt.Seed, 4)
	c.Users = []population.UserCreated{
		{Number: 1, Login: "truongtram", Name: c.staffName(d), Role: population.RoleHead},
		{Number: 2, Login: "danso", Name: c.staffName(d), Role: population.RoleOfficer},
	}
	for _, a := range c.areas {
		a.id = c.mint()
		c.Areas = append(c.Areas, population.AreaDefined{
			ID: a.id, Number: a.number, Unit: c.opt.Unit, Hamlet: a.hamlet, Collaborator: a.user, Date: c.opt.Start,
		})
		c.Users = append(c.Users, population.UserCreated{
			Number: a.user, Login: fmt.Sprintf("ctv%02d", a.number), Name: c.staffName(d), Role: population.RoleCollaborator,
			Areas: []population.ID{a.id},
		})
	}
	c.Households = make([]population.HouseholdOpened, 0, len(c.houses))
	for _, a := range c.areas {
		for _, h := range a.houses {
			c.Households = append(c.Households, c.opened(h))
		}
	}
	c.namePlanted()
}

// SetupEntries returns the entries that add Areas and Users to an empty register, ordered so that
// nothing is referenced before it exists: the head and officer, the areas without
// collaborators, the collaborators, and then the areas with collaborators.
func (c *Commune) SetupEntries() []population.Entry {
	var out []population.Entry
	for _, u := range c.Users[:2] {
		out = append(out, u)
	}
	for _, a := range c.Areas {
		a.Collaborator = 0
		out = append(out, a)
	}
	for _, u := range c.Users[2:] {
		out = append(out, u)
	}
	for _, a := range c.Areas {
		out = append(out, a)
	}
	return out
}

func (c *Commune) staffName(d rng) string {
	sex := population.Female
	if d.chance(0.2) {
		sex = population.Male
	}
	return c.names.name(d, kinh, sex, c.names.clan(d, kinh), d.between(1968, 1998))
}

// opened allocates the ids of an initial household and returns its HouseholdOpened entry.
func (c *Commune) opened(h *house) population.HouseholdOpened {
	h.id = c.mint()
	e := population.HouseholdOpened{
		ID: h.id, Type: h.kind, Area: h.area.id, Number: h.number, Address: h.address,
		Date: c.opt.Start, Period: population.PeriodOf(c.opt.Start),
	}
	for _, m := range h.members {
		m.id = c.mint()
		c.enter(m)
	}
	for _, m := range h.members {
		c.fillLinks(m)
		e.Members = append(e.Members, member(m))
	}
	return e
}

// fillLinks sets the ids of those relatives who are in the book.
func (c *Commune) fillLinks(p *person) {
	id := func(q *person) population.ID {
		if q == nil {
			return 0
		}
		return q.id
	}
	p.Mother, p.Father, p.Spouse = id(p.mother), id(p.father), 0
	if p.Marital == population.Married {
		p.Spouse = id(p.spouse)
	}
}

func member(p *person) population.Member {
	return population.Member{ID: p.id, Relation: p.rel, Facts: p.Facts}
}

package register

import (
	"slices"

	"tramxa/appliance/population"
	"tramxa/appliance/population/kin"
)

// The rows hold the links that entries state. These methods add those that package kin
// infers.

// Children lists the persons whose mother she is, stated or inferred, by id.
func (v *View) Children(mother population.ID) []population.ID {
	ids := v.StatedChildren(mother)
	if p := v.Person(mother); p != nil && p.Sex != population.Male {
		inferred, _ := kin.Children(v, p)
		ids = append(ids, inferred...)
		slices.Sort(ids)
	}
	return ids
}

// StatedChildren lists the persons whose entries name her as their mother, by id.
func (v *View) StatedChildren(mother population.ID) []population.ID {
	return v.ids(v.book.num(tabChildren, uint64(mother)))
}

// DoubtfulChildren lists the persons whose mother she may be, until someone answers.
func (v *View) DoubtfulChildren(mother population.ID) (ids []population.ID) {
	if p := v.Person(mother); p != nil && p.Sex != population.Male {
		_, ids = kin.Children(v, p)
	}
	return ids
}

// WithKin returns a copy of p in which an unstated mother and spouse are filled in where
// they can be inferred. p may be a past state, or nil.
func (v *View) WithKin(p *population.Person) *population.Person {
	if p == nil {
		return nil
	}
	with := *p
	if with.Mother == 0 {
		with.Mother = kin.Mother(v, p).Other
	}
	with.Spouse = v.SpouseOf(p)
	return &with
}

// SpouseOf returns the stated or inferred spouse of p, or 0. p may be a past state.
func (v *View) SpouseOf(p *population.Person) population.ID {
	if p.Spouse != 0 {
		return p.Spouse
	}
	return kin.Spouse(v, p).Other
}

// MaritalIn returns the marital status of p, a state of a person in the period. A person
// who is recorded as married is widowed or divorced once the spouse's death or divorce counts.
func (v *View) MaritalIn(p *population.Person, period population.Period) population.Code {
	if end, ok := kin.Ended(v, p); ok && end.Period <= period {
		return end.Status
	}
	return p.Marital
}

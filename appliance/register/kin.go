package register

import (
	"slices"

	"tramxa/appliance/population"
	"tramxa/appliance/population/kin"
)

// The rows hold only the family links stated in entries. The methods in this file add the links
// that package kin infers.

// Children returns the sorted ids of a mother's stated and inferred children.
func (v *View) Children(mother population.ID) []population.ID {
	stated := v.StatedChildren(mother)
	return withInferredChildren(v.Whole(), v.Person(mother), stated)
}

// withInferredChildren adds to the stated children of a mother, who may be nil, those that are inferred from b.
func withInferredChildren(b kin.Book, mother *population.Person, stated []population.ID) []population.ID {
	if mother == nil || mother.Sex == population.Male {
		return stated
	}

	inferred, _ := kin.Children(b, mother)
	ids := append(stated, inferred...)
	slices.Sort(ids)
	return ids
}

// StatedChildren returns the sorted ids of the persons whose entries name the given mother.
func (v *View) StatedChildren(mother population.ID) []population.ID {
	return v.ids(v.book.num(tabChildren, uint64(mother)))
}

// DoubtfulChildren returns the persons who may be the given mother's children but need a user's
// confirmation.
func (v *View) DoubtfulChildren(mother population.ID) (ids []population.ID) {
	if p := v.Person(mother); p != nil && p.Sex != population.Male {
		_, ids = kin.Children(v.Whole(), p)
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
		with.Mother = kin.Mother(v.Whole(), p).Other
	}
	with.Spouse = v.SpouseOf(p)
	return &with
}

// SpouseOf returns the stated or inferred spouse of p, or 0. p may be a past state.
func (v *View) SpouseOf(p *population.Person) population.ID {
	if p.Spouse != 0 {
		return p.Spouse
	}
	return kin.Spouse(v.Whole(), p).Other
}

// MaritalStatusIn returns the marital status of p, which is a person's state in the given period. A
// person recorded as married is widowed or divorced from the period in which the spouse's death
// or divorce counts.
func (v *View) MaritalStatusIn(p *population.Person, period population.Period) population.Code {
	if end, ok := kin.FindMarriageEnd(v.Whole(), p); ok && end.Period <= period {
		return end.Status
	}
	return p.Marital
}

package match

import (
	"tramxa/appliance/population"
	"tramxa/appliance/register"
)

// ReadPersons returns the current members of the register, ready for matching. If gone is true,
// it also returns persons who died or left, in their last household. It omits records that are linked to
// another record as duplicates. Ref and Household are register ids; Household is 0 in a
// collective household, whose members are not a family.
func ReadPersons(v *register.View, gone bool) ([]Person, error) {
	var people []Person
	err := eachPerson(v, gone, func(p *Person, _ population.ID) { people = append(people, *p) })
	return people, err
}

// eachPerson calls fn for the persons that ReadPersons returns, with the last household, even a collective one.
func eachPerson(v *register.View, gone bool, fn func(p *Person, home population.ID)) error {
	areas := make(map[population.ID]population.ID)
	shared := make(map[uint64]bool)
	err := v.Households(func(h *population.Household) bool {
		areas[h.ID] = h.Area
		if h.Type == population.KindCollective {
			shared[uint64(h.ID)] = true
		}
		return true
	})
	if err != nil {
		return err
	}
	return v.Persons(func(p *population.Person) bool {
		if p.Same == 0 && (p.Active() || gone && p.DiedOrLeft()) {
			home := p.LastStay().Household
			q := NewPerson(p, areas[home])
			if q.Household = uint64(home); shared[q.Household] {
				q.Household = 0
			}
			fn(&q, home)
		}
		return true
	})
}

// NewPerson converts a person of the register, who lives in the given area, to a Person for matching.
func NewPerson(p *population.Person, area population.ID) Person {
	return Person{
		Ref: uint64(p.ID), Name: p.Name, Sex: p.Sex, Born: p.Born, Number: p.Number, Insurance: p.Insurance,
		Household: uint64(p.Household()), Area: uint64(area), Relation: p.Relation, Ethnicity: p.Ethnicity, Education: p.Education, Marital: p.Marital,
		Gone: !p.Active(), Mother: Kin{Ref: uint64(p.Mother)}, Father: Kin{Ref: uint64(p.Father)}, Spouse: Kin{Ref: uint64(p.Spouse)},
	}
}

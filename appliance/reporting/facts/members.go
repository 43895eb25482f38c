package facts

import (
	"iter"

	"tramxa/appliance/population"
)

// Members returns the current members of all households, including visitors. It sets only ID, Sex, Born,
// Ethnicity and Residence, and reuses the Person.
func (f *Facts) Members() iter.Seq[*population.Person] {
	return func(yield func(*population.Person) bool) {
		var p population.Person
		for _, spells := range [...]Spells{f.Residents, f.Visitors} {
			for run := range spells.At(Open - 1) {
				for i := range run {
					s := &run[i]
					p.ID, p.Sex, p.Born, p.Ethnicity, p.Residence = f.Persons[s.Person], s.Sex, s.Born, s.Ethnicity, s.Residence
					if !yield(&p) {
						return
					}
				}
			}
		}
	}
}

package entail

import (
	"math"

	"tramxa/appliance/population"
	"tramxa/appliance/population/kin"
	"tramxa/appliance/register/timeline"
)

// Book is the part of a register, or of a phone's copy of it, from which a birth is completed.
type Book interface {
	timeline.Book
	kin.Residents
}

// Birth returns e with the father, the birth order, the relation to the head and the residence that follow from its mother.
// It keeps the values that e has, and leaves uncertain ones empty. father is the name that the source gives, or "".
// earlier lists the mother's children who precede this one and are not in the register yet.
func Birth(b Book, e population.Birth, father string, earlier ...timeline.PlannedChild) population.Birth {
	mother := b.Person(e.Child.Mother)
	if mother == nil {
		return e
	}
	husband := kin.CurrentSpouse(b, mother.ID)
	if e.Child.Father == 0 && husband != nil && husband.Sex == population.Male && (father == "" || kin.SimilarNames(husband.Name, father)) {
		e.Child.Father = husband.ID
	}
	if n, ok := timeline.NextBirthOrder(b, mother.ID, e.Child.Born, earlier...); ok && e.Order == 0 {
		e.Order = uint8(min(n, math.MaxUint8))
	}
	if e.Child.Relation == 0 {
		switch mother.Relation {
		case population.RelHead, population.RelSpouse:
			e.Child.Relation = population.RelChild
		case population.RelChild, population.RelInLaw:
			e.Child.Relation = population.RelGrandchild
		}
	}
	return Residence(b, e)
}

// Residence is the part of [Birth] that gives the child its mother's residence, unless e has one. It is for callers
// whose user has already confirmed the other values.
//
// The forms count the newborns of usual residents only. So the baby of a daughter who has come home for three months
// to give birth is a visitor like her, and counts in the commune where she lives. Without a mother in the
// register, the residence stays unknown, and the baby counts here.
func Residence(b Book, e population.Birth) population.Birth {
	if mother := b.Person(e.Child.Mother); mother != nil && e.Child.Residence == 0 {
		e.Child.Residence = mother.Residence
	}
	return e
}

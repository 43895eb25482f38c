package agencylist

import (
	"cmp"
	"slices"

	"tramxa/appliance/lib/smallsort"
	"tramxa/appliance/population"
	"tramxa/appliance/register/timeline"
)

// Grounds on which the 2025 population law entitles a mother to support. Living in a
// low-fertility province is omitted, because the register has no list of such provinces.
const (
	groundSecond = "Sinh con thứ hai trước 35 tuổi"
	groundFew    = "Dân tộc rất ít người"
)

// supportSince is the day on which the 2025 population law came into force.
var supportSince = population.Date{Year: 2026, Month: 7, Day: 1}

// smallEthnicGroups are the ethnic groups that had fewer than 10,000 persons in 2019: Ngái, Lự,
// Lô Lô, Chứt, Mảng, Pà Thẻn, Cơ Lao, Cống, Bố Y, Si La, Pu Péo, Brâu, Ơ Đu, Rơ Măm.
var smallEthnicGroups = []population.Code{11, 42, 43, 44, 45, 46, 47, 48, 49, 50, 51, 52, 53, 54}

var supported = condition{lackBirths, func(at query, p *population.Person) population.TriState { return at.support(p).sure }}

// A claim is a birth that entitles the mother to financial support under the 2025 population law.
type claim struct {
	born   population.Date
	ground string
	sure   population.TriState
}

// support returns a woman's most certain claim to state support, from her births in the year up to at.day.
func (at query) support(mother *population.Person) claim {
	best := claim{sure: population.No}
	if mother.Born.Year != 0 && turning(at, mother) > 60 {
		return best
	}
	from := population.Date{Year: at.day.Year, Month: 1, Day: 1}
	if supportSince.After(from) == population.Yes {
		from = supportSince
	}
	births := at.births[mother.ID]
	if at.v != nil {
		births = Births(at.v, mother)
	}
	for _, b := range births {
		next := claim{b.Born, groundSecond, min(-b.Born.Before(from), -b.Born.After(at.day), b.Sure)}
		if slices.Contains(smallEthnicGroups, mother.Ethnicity) {
			next.ground = groundFew
		}
		if next.sure > best.sure {
			best = next
		}
	}
	return best
}

// A Birth may entitle the mother to support in its year.
type Birth struct {
	Mother population.ID
	Born   population.Date
	Sure   population.TriState // whether it meets a ground
}

// Births returns the births that may entitle a person to support, the earliest first.
func Births(b timeline.Book, mother *population.Person) (list []Birth) {
	if mother.Sex == population.Male || mother.Born.Year != 0 && mother.Born.Year+60 < supportSince.Year {
		return nil
	}
	children := timeline.Children(b, mother.ID)
	smallsort.StableFunc(children, func(a, b *population.Person) int { return cmp.Compare(a.Born.Days(), b.Born.Days()) })
	for i, c := range children {
		if c.Born.Before(supportSince) == population.Yes {
			continue
		}
		sure := population.Yes
		if !slices.Contains(smallEthnicGroups, mother.Ethnicity) {
			sure = min(truth(cmp.Or(order(b, c.ID), i+1) == 2), -reached(mother.Born, c.Born, 35))
		}
		if sure != population.No {
			list = append(list, Birth{mother.ID, c.Born, sure})
		}
	}
	return list
}

// order returns the birth order recorded with a birth, or 0.
func order(book timeline.Book, child population.ID) int {
	for _, l := range timeline.LiveEntries(book, population.TypePerson, child) {
		if b, ok := l.Entry.(population.Birth); ok && b.Order != 0 {
			return int(b.Order)
		}
	}
	return 0
}

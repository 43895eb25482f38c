package kin

import "tramxa/appliance/population"

// mothers infers the mother of each member whose mother is not stated.
func (f *family) mothers() (links []Link) {
	for i, m := range f.members {
		if m.Mother != 0 {
			continue
		}
		weights, total := make([]float64, len(f.members)), f.absentMother(i)
		for j := range f.members {
			if j != i && f.sex(j) == population.Female {
				weights[j] = f.motherWeight(i, j)
				total += weights[j]
			}
		}
		for j := range weights {
			weights[j] /= total
		}
		if l, ok := f.decide(i, population.FieldMother, weights); ok {
			links = append(links, l)
		}
	}
	return links
}

// absentMother returns the relative likelihood that the mother of member i lives elsewhere.
func (f *family) absentMother(i int) float64 {
	switch f.members[i].Relation {
	case population.RelChild:
		return 0.02 // a child of an earlier marriage
	case population.RelGrandchild:
		// Left with the grandparents by a son, whose name the child bears, or by a daughter.
		return 0.1 * (0.6*inherited(f.names[i], f.lineage()) + 0.4*nameChance)
	case population.RelOther:
		return 0.05
	}
	return 0.01
}

// motherWeight returns the relative likelihood that woman j is the mother of member i.
func (f *family) motherWeight(i, j int) float64 {
	child, woman := f.members[i], f.members[j]
	age := fertility(yearsOlder(woman, child))
	if age == 0 || f.spouse[i] == j {
		return 0
	}
	if father := indexOf(f.members, child.Father); father >= 0 && f.spouse[father] == j {
		return 5 * age // the wife of the stated father
	}
	switch child.Relation {
	case population.RelChild:
		return f.motherOfChild(i, j, age)
	case population.RelHead, population.RelSpouse, population.RelSibling:
		if woman.Relation == population.RelParent {
			return f.motherOfHead(i, j, age)
		}
	case population.RelGrandchild:
		return f.motherOfGrandchild(i, j, age)
	case population.RelOther:
		// A lodger's child, or a nephew or niece.
		if (woman.Relation == population.RelOther || woman.Relation == population.RelSibling) && child.Marital != population.Married {
			return age * everMarried(woman) * f.nameLikelihood(i, j) / 2
		}
	}
	return 0
}

// fertility returns how likely a birth is at an age, relative to the peak.
func fertility(age float64, known bool) float64 {
	switch {
	case !known:
		return 0.3
	case age < 13 || age > 52:
		return 0
	case age < 15 || age > 48:
		return 0.01
	case age < 16 || age > 45:
		return 0.07
	case age < 18 || age > 41:
		return 0.2
	case age < 20 || age > 35:
		return 0.5
	}
	return 1
}

// everMarried returns how likely a woman of her marital status is to have a child,
// relative to a wife.
func everMarried(woman population.Member) float64 {
	switch {
	case woman.Marital == population.NeverMarried:
		return 0.02
	case woman.Marital == 0 && woman.Relation != population.RelInLaw:
		return 0.3
	}
	return 1
}

// motherOfChild returns motherWeight for a child of the head, whose mother may be the head or his wife.
func (f *family) motherOfChild(i, j int, age float64) float64 {
	woman := f.members[j]
	if woman.Relation != population.RelHead && woman.Relation != population.RelSpouse {
		return 0
	}
	if s := f.spouse[i]; s >= 0 && f.members[s].Relation == population.RelChild {
		// One of the two is a child-in-law: the one without a parent's family name.
		if own, other := f.names[i] == f.lineage(), f.names[s] == f.lineage(); own == other {
			return 0.02
		} else if other {
			return 0
		}
	}
	if name := f.names[i]; name != "" && name != f.lineage() && name != f.names[j] && f.childBears(f.lineage()) {
		// Unlike the other children, this one is named after neither parent.
		if f.members[i].Marital == population.Married {
			return age / 100 // a child-in-law
		}
		if f.matrilineal() && f.namedAfter(name) == population.SexUnknown {
			return age / 100 // the child of an earlier wife
		}
	}
	if woman.Relation == population.RelHead {
		return 20 * age // the relation says so
	}
	for _, sibling := range f.members {
		gap, known := yearsOlder(woman, sibling)
		if after, _ := yearsOlder(sibling, f.members[i]); sibling.Relation == population.RelChild && sibling.Marital != population.Married &&
			known && gap < 14 && age < 1 && after < 6 {
			return age / 20 // she is a second wife, and this child is close in age to a stepchild
		}
	}
	return age
}

// childBears reports whether a child or grandchild of the head has the given family name.
func (f *family) childBears(name string) bool {
	for i, m := range f.members {
		if (m.Relation == population.RelChild || m.Relation == population.RelGrandchild) && name != "" && f.names[i] == name {
			return true
		}
	}
	return false
}

// motherOfHead returns the relative likelihood that parent j is the mother of member i, who is the
// head, the head's spouse or a sibling. The relation "bố/mẹ" covers parents-in-law too.
func (f *family) motherOfHead(i, j int, age float64) float64 {
	if f.members[i].Relation == population.RelSibling {
		if s := f.spouse[i]; s >= 0 && f.members[s].Relation == population.RelSibling && f.head >= 0 && f.names[i] != f.names[f.head] {
			return 0
		}
		return age / 4
	}
	// side returns the weight of the parents being those of member k.
	side := func(k int) float64 {
		if f.members[k].Mother != 0 && f.members[k].Mother != f.members[j].ID {
			return 0
		}
		// Parents live with the head, and by custom with the son or the daughter.
		prior := 1.0
		if f.members[k].Relation == population.RelSpouse && (f.sex(k) == population.Female) != f.matrilineal() {
			prior = 0.12
		}
		return prior * fertility(yearsOlder(f.members[j], f.members[k])) * f.nameLikelihood(k, j)
	}
	own, other := side(i), 0.0
	if s := f.spouse[i]; s >= 0 {
		if f.members[s].Mother == f.members[j].ID {
			return 0
		}
		other = side(s)
	} else if f.members[i].Relation == population.RelSpouse {
		return 0
	}
	// Scale the share of this side to the weight of an absent mother.
	return f.absentMother(i) * own / (other + 0.003)
}

// motherOfGrandchild returns the relative likelihood that woman j is the mother of member i, who is
// listed as "cháu" (grandchild, nephew or niece).
func (f *family) motherOfGrandchild(i, j int, age float64) float64 {
	woman := f.members[j]
	weight := age * everMarried(woman) * f.nameLikelihood(i, j)
	switch woman.Relation {
	case population.RelChild, population.RelInLaw:
	case population.RelSibling, population.RelGrandchild:
		weight /= 2
	case population.RelOther:
		if f.spouse[j] < 0 {
			weight /= 4
		}
	default:
		return 0
	}
	if s := f.spouse[i]; s >= 0 && f.members[s].Relation == population.RelGrandchild && f.names[i] != f.lineage() {
		return 0 // a grandchild's spouse
	}
	if f.byCouple && !f.listedUnder(i, j) {
		weight /= 30
	}
	return weight
}

// listedUnder reports whether only woman j's husband and other grandchildren are listed
// between her and member i.
func (f *family) listedUnder(i, j int) bool {
	for k := j + 1; k < i; k++ {
		if f.members[k].Relation != population.RelGrandchild && k != f.spouse[j] {
			return false
		}
	}
	return j < i
}

// nameLikelihood returns the likelihood of member i's family name if woman j is the mother.
func (f *family) nameLikelihood(i, j int) float64 {
	name, woman := f.names[i], f.members[j]
	byFather, present := 0.0, 0.0
	for h, p := range f.pairs[j] {
		byFather += p * inherited(name, f.names[h])
		present += p
	}
	father := "" // if he is not in the household
	if woman.Relation == population.RelInLaw || woman.Relation == population.RelChild && f.names[j] != f.lineage() {
		father = f.lineage()
	}
	byFather += (1 - present) * inherited(name, father)
	byMother := 0.03
	if woman.Marital == population.NeverMarried || f.matrilineal() {
		byMother = 0.9
	}
	return (1-byMother)*byFather + byMother*inherited(name, f.names[j])
}

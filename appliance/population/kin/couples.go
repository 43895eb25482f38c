package kin

import (
	"math"
	"slices"

	"tramxa/appliance/population"
)

// maxWives limits how many unpaired married women of one household are matched with husbands. The
// officer must resolve a household with more.
const maxWives = 6

// couples pairs the married members whose spouse is not stated. It weighs every way to
// pair them, so that two couples in one household constrain each other.
func (f *family) couples() (links []Link) {
	var wives, husbands []int
	for i, m := range f.members {
		if f.spouse[i] >= 0 || m.Spouse != 0 || m.Marital != population.Married && m.Marital != 0 {
			continue
		}
		switch f.sex(i) {
		case population.Female:
			wives = append(wives, i)
		case population.Male:
			husbands = append(husbands, i)
		}
	}
	weights := make([][]float64, len(f.members))
	wives = slices.DeleteFunc(wives, func(w int) bool {
		weights[w] = make([]float64, len(f.members))
		for _, h := range husbands {
			weights[w][h] = f.coupleOdds(h, w)
		}
		return slices.Max(weights[w]) == 0
	})
	husbands = slices.DeleteFunc(husbands, func(h int) bool {
		return !slices.ContainsFunc(wives, func(w int) bool { return weights[w][h] > 0 })
	})
	if len(wives) <= maxWives && len(husbands) <= maxWives {
		f.weighPairings(wives, husbands, weights)
	}
	for i, m := range f.members {
		if m.Spouse != 0 {
			continue
		}
		if l, ok := f.decide(i, population.FieldSpouse, f.pairs[i]); ok {
			f.spouse[i] = indexOf(f.members, l.Other)
			links = append(links, l)
		}
	}
	return links
}

// weighPairings sets f.pairs to the probability that each wife and husband are a couple.
func (f *family) weighPairings(wives, husbands []int, weights [][]float64) {
	taken := make([]bool, len(f.members))
	var pair func(k int, weight float64) float64
	pair = func(k int, weight float64) float64 {
		if k == len(wives) {
			return weight
		}
		w, sum := wives[k], pair(k+1, weight)
		for _, h := range husbands {
			if taken[h] || weights[w][h] == 0 {
				continue
			}
			taken[h] = true
			with := pair(k+1, weight*weights[w][h])
			taken[h] = false
			f.pairs[w][h] += with
			sum += with
		}
		return sum
	}
	total := pair(0, 1)
	for _, w := range wives {
		for _, h := range husbands {
			f.pairs[w][h] /= total
			f.pairs[h][w] = f.pairs[w][h]
		}
	}
}

// sex returns a member's sex. If that of the head or spouse is unknown, it is the partner's opposite.
func (f *family) sex(i int) population.Sex {
	m := f.members[i]
	if m.Sex != population.SexUnknown || m.Relation != population.RelHead && m.Relation != population.RelSpouse {
		return m.Sex
	}
	for _, o := range f.members {
		if o.Relation == population.RelHead+population.RelSpouse-m.Relation && o.Sex != population.SexUnknown {
			return population.Male + population.Female - o.Sex
		}
	}
	return population.SexUnknown
}

// relationOdds gives, for two relations to the head in ascending order, the odds that two
// married members of matching age are a couple rather than both married to someone absent.
var relationOdds = map[[2]population.Code]float64{
	{population.RelHead, population.RelSpouse}:           1e6,
	{population.RelChild, population.RelInLaw}:           200,
	{population.RelChild, population.RelChild}:           40, // a child-in-law listed as "con"
	{population.RelChild, population.RelOther}:           3,
	{population.RelInLaw, population.RelInLaw}:           2, // an adopted child's spouse
	{population.RelParent, population.RelParent}:         200,
	{population.RelGrandchild, population.RelGrandchild}: 10,
	{population.RelInLaw, population.RelGrandchild}:      2,
	{population.RelGrandchild, population.RelOther}:      20,
	{population.RelSibling, population.RelSibling}:       8,
	{population.RelSibling, population.RelOther}:         30,
	{population.RelOther, population.RelOther}:           2, // lodgers may both be married to someone at home
	{population.RelHead, population.RelOther}:            1,
}

// coupleOdds returns the odds that members h and w are husband and wife.
func (f *family) coupleOdds(h, w int) float64 {
	husband, wife := f.members[h], f.members[w]
	odds := relationOdds[[2]population.Code{min(husband.Relation, wife.Relation), max(husband.Relation, wife.Relation)}]
	switch {
	case husband.Relation != wife.Relation || husband.Relation == population.RelParent || husband.Relation == population.RelOther:
	case f.names[h] != "" && f.names[h] == f.names[w]:
		odds /= 300 // brother and sister
	}
	if husband.Relation == population.RelOther && wife.Relation == population.RelOther && f.head >= 0 {
		if gap, known := yearsOlder(wife, f.members[f.head]); known && gap > 30 {
			odds *= 20 // the head's grandparents
		} else if max(h, w)-min(h, w) == 1 {
			odds *= 3
		}
	}
	if husband.Marital == 0 || wife.Marital == 0 {
		// Only the relations tell that they are married at all.
		if odds < 100 && husband.Marital == wife.Marital {
			return 0
		}
		odds /= 4
	}
	if gap, known := yearsOlder(husband, wife); known {
		// Husbands are about three years older. The second term admits the rare large gap.
		odds *= math.Exp(-(gap-3)*(gap-3)/(2*3.5*3.5)) + 0.05*math.Exp(-math.Abs(gap-3)/6)
	} else {
		odds /= 2
	}
	if f.byCouple && f.follows(h, w) {
		odds *= 12
	}
	return odds
}

// follows reports whether members a and b are on adjacent lines and the first is not a child-in-law.
func (f *family) follows(a, b int) bool {
	first, second := min(a, b), max(a, b)
	return second == first+1 && f.members[first].Relation != population.RelInLaw
}

package report

import (
	"math"
	"math/bits"
	"slices"

	"tramxa/appliance/population"
	"tramxa/appliance/reporting/facts"
)

// A sieve tests a person against the conditions of many formulas at once. Bit n of a mask stands for
// formulas[n]. For each value of a trait, the sieve has the formulas that the value rules out or leaves open.
type sieve struct {
	formulas []formula
	all      uint64
	once     uint64 // the formulas with that condition

	sex      [3]verdict
	age      [ageIndexes]verdict
	marital  [256]verdict
	children [2][256]verdict                                             // by whether the number is known
	method   [256]uint64                                                 // the formulas that a method rules out
	asks     struct{ insured, pregnant, method, oneSex, wedding uint64 } // the formulas with such a condition
}

// sieveSize is the maximum number of formulas of a sieve.
const sieveSize = 64

// A verdict holds the formulas that a person fails, and those for which a fact is missing.
type verdict struct{ no, maybe uint64 }

// set records a result of the formulas in bit.
func (v *verdict) set(bit uint64, yes bool, why gap) {
	if why != 0 {
		v.maybe |= bit
	} else if !yes {
		v.no |= bit
	}
}

// The indexes of sieve.age beyond the completed years.
const (
	oldestAge = population.MaxYear - population.MinYear
	notBorn   = oldestAge + 1
	noAge     = oldestAge + 2

	ageIndexes = noAge + 1
)

// ageIndex returns the index into sieve.age at the end of a month.
func ageIndex(born population.Date, per population.Period) int {
	switch age := facts.Age(born, per); {
	case age >= 0:
		return min(age, oldestAge)
	case born.Year == 0:
		return noAge
	}
	return notBorn
}

// newSieves returns the sieves for the formulas with the given source.
func newSieves(formulas []formula, of source) (list []*sieve) {
	for chunk := range slices.Chunk(slices.DeleteFunc(slices.Clone(formulas), func(f formula) bool { return f.source != of }), sieveSize) {
		s := &sieve{formulas: chunk}
		for n, f := range chunk {
			s.all |= 1 << n
			for _, c := range f.conds {
				s.add(1<<n, c)
			}
		}
		list = append(list, s)
	}
	return list
}

// add adds the condition c to the formula with the given bit.
func (s *sieve) add(bit uint64, c cond) {
	switch c.word {
	case "women", "men":
		s.sex[population.SexUnknown].maybe |= bit
		s.sex[population.Female].set(bit, c.word == "women", 0)
		s.sex[population.Male].set(bit, c.word == "men", 0)
	case "age":
		for age := range s.age {
			s.age[age].set(bit, age <= oldestAge && c.contains(age), gapIf(age == noAge, gapBorn))
		}
	case "married", "unmarried":
		want := population.Married
		if c.word == "unmarried" {
			want = population.NeverMarried
		}
		for status := range s.marital {
			s.marital[status].set(bit, status == int(want), gapIf(status == 0, gapMarital))
		}
	case "children":
		for n := range s.children[0] {
			yes, why := c.covers(n, -1, gapChildren)
			s.children[0][n].set(bit, yes, why)
			s.children[1][n].set(bit, c.contains(n), 0)
		}
	case "using", "using_none":
		s.asks.method |= bit
		for method := range s.method {
			if none := method == 0; none != (c.word == "using_none") || !none && !c.contains(method) {
				s.method[method] |= bit
			}
		}
	case "insured":
		s.asks.insured |= bit
	case "pregnant":
		s.asks.pregnant |= bit
	case "one_sex":
		s.asks.oneSex |= bit
	case "married_months":
		s.asks.wedding |= bit
	case "once":
		s.once |= bit
	}
}

// unrecorded holds the formulas that ask for a part of section II of the A0 book (contraception and
// pregnancies) that was not entered for a person. Without it, "none" cannot be distinguished from "not recorded".
type unrecorded struct{ methods, pregnancies uint64 }

// unrecorded returns the formulas that ask for a result of [facts.HealthList.Unknown].
func (s *sieve) unrecorded(unknown facts.Recorded) (u unrecorded) {
	if unknown.Has(facts.RecordedMethod) {
		u.methods = s.asks.method
	}
	if unknown.Has(facts.RecordedPregnancy) {
		u.pregnancies = s.asks.pregnant
	}
	return u
}

// gapMasks holds, for each missing fact, the formulas that it has left undecided.
type gapMasks struct{ sex, born, marital, children, childSex, marriedSince, health uint64 }

// of returns the missing facts of formula n.
func (g *gapMasks) of(n int) gap {
	has := func(mask uint64, why gap) gap { return gapIf(mask&(1<<n) != 0, why) }
	return has(g.sex, gapSex) | has(g.born, gapBorn) | has(g.marital, gapMarital) | has(g.children, gapChildren) |
		has(g.childSex, gapChildSex) | has(g.marriedSince, gapMarriedSince) | has(g.health, gapHealth)
}

// test returns which of the formulas in open a person meets at the end of a month, and which cannot be
// decided; it adds the reasons to gaps. age is an ageIndex. Where health data is unrecorded, a formula can be in both results.
func (s *sieve) test(open uint64, p *facts.Traits, sex population.Sex, age int, per population.Period, u unrecorded, gaps *gapMasks) (yes, maybe uint64) {
	status := p.Marital
	if status == 0 && (age < marriageAgeFemale || age == notBorn) { // imported lists leave the column blank for children
		status = population.NeverMarried
	}
	children := &s.children[0][p.Children]
	if p.Flags.Has(facts.ChildrenKnown) {
		children = &s.children[1][p.Children]
	}
	g := gapMasks{sex: s.sex[sex].maybe, born: s.age[age].maybe, marital: s.marital[status].maybe, children: children.maybe}
	noMethod := s.method[p.Method]
	notPregnant := s.asks.pregnant
	if p.Flags.Has(facts.Pregnant) {
		notPregnant = 0
	}
	open &^= s.sex[sex].no | s.age[age].no | s.marital[status].no | children.no | noMethod&^u.methods | notPregnant&^u.pregnancies
	if !p.Flags.Has(facts.Insured) {
		open &^= s.asks.insured
	}
	if open&s.asks.oneSex != 0 {
		switch {
		case p.Sons > 0 && p.Daughters > 0 || p.Flags.Has(facts.ChildrenKnown) && p.Children == 0:
			open &^= s.asks.oneSex
		case !p.Flags.Has(facts.ChildrenKnown):
			g.children |= s.asks.oneSex
		case p.Children > 1 && int(p.Sons)+int(p.Daughters) < int(p.Children):
			g.childSex = s.asks.oneSex
		}
	}
	if open&s.asks.wedding != 0 {
		v := s.testWedding(open&s.asks.wedding, p, per)
		open &^= v.no
		g.marriedSince = v.maybe
	}
	// A woman of childbearing age without health entries may or may not meet the unrecorded conditions.
	var health uint64
	mayBeFertile := 15 <= age && age <= 49 || age == noAge
	if mayBeFertile {
		health = open & (u.methods | u.pregnancies)
		gaps.health |= health
	}
	open &^= noMethod | notPregnant
	if maybe = open & (g.sex | g.born | g.marital | g.children | g.childSex | g.marriedSince); maybe != 0 {
		gaps.sex |= open & g.sex
		gaps.born |= open & g.born
		gaps.marital |= open & g.marital
		gaps.children |= open & g.children
		gaps.childSex |= open & g.childSex
		gaps.marriedSince |= open & g.marriedSince
	}
	return open &^ maybe, maybe | health
}

// testWedding tests the conditions on the months since the wedding of the given formulas.
func (s *sieve) testWedding(formulas uint64, p *facts.Traits, per population.Period) (v verdict) {
	least, most := max(int(per)-int(p.WedTo), 0), -1
	if p.WedFrom != 0 {
		most = max(int(per)-int(p.WedFrom), 0)
	}
	for ; formulas != 0; formulas &= formulas - 1 {
		n := bits.TrailingZeros64(formulas)
		for _, c := range s.formulas[n].conds {
			if c.word == "married_months" {
				yes, why := c.covers(least, most, gapMarriedSince)
				v.set(1<<n, yes, why)
			}
		}
	}
	return v
}

// covers evaluates c for an unknown number between least and most. A negative most means no
// upper bound. If only some of those numbers satisfy c, it returns false and why.
func (c cond) covers(least, most int, why gap) (bool, gap) {
	if most < 0 {
		most = math.MaxUint16
	}
	var unsure gap
	for _, r := range c.numbers {
		if r.from <= least && most <= r.to {
			return true, 0
		}
		if r.from <= most && least <= r.to {
			unsure = why
		}
	}
	return false, unsure
}

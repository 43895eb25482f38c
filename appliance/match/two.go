package match

import (
	"math"
	"slices"
)

// Weight is what speaks for two records of different books being of one person. It follows
// from the two alone: every name counts as a common one.
type Weight struct {
	Reasons []Reason

	stranger, family float32 // bits
}

// Weigh compares two records without a list. Relatives are known by name.
func Weigh(a, b Person) Weight {
	x := Index{freq: &frequencies{}}
	a.Household, a.Area = 0, 0
	first, second := x.ready(&a), x.ready(&b)
	v := weigh(&first, &second, priors{kin: math.Inf(1)})
	// Among millions namesakes are many. A mother of a wholly other name says more than a misspelt one.
	m, n := fold(&Person{Name: a.Mother.Name}), fold(&Person{Name: b.Mother.Name})
	if _, why := weighName(&m, &n); why == NameDiffers {
		v.bits, v.reasons = v.bits-3, append(v.reasons, MotherDiffers)
	}
	return Weight{v.reasons, float32(v.bits), float32(v.family)}
}

// Has reports whether r is among the reasons.
func (w Weight) Has(r Reason) bool { return slices.Contains(w.Reasons, r) }

// Among returns the likeness when one in so many pairs is of one person.
func (w Weight) Among(pairs float64) float64 {
	bits := float64(w.stranger) - math.Log2(pairs)
	if w.Has(MotherSame) || w.Has(FatherSame) {
		bits = min(bits, float64(w.family)+housesTwice)
	}
	return likeness(bits)
}

// Prints are short keys of a record, for those who cannot keep an Index of everybody.
// Records that share one are worth weighing. A key is 0 when the record lacks its parts.
type Prints struct {
	// Narrow keys are shared by few among millions: personal number; insurance number;
	// surname, given name, sex and birthday, with day and month in any order.
	Narrow [3]uint32
	// Wide keys are for some thousands: surname, given name and year; birthday and sex.
	Wide [2]uint32
}

// PrintsOf returns the keys of a record.
func PrintsOf(p Person) (k Prints) {
	short := func(parts ...uint64) uint32 { return max(uint32(key(parts...)>>16), 1) }
	for i, number := range [...]string{cleanNumber(p.Number), cleanInsurance(p.Insurance)} {
		if number != "" { // a card may bear the personal number
			k.Narrow[i] = short(1, hashText(number))
		}
	}
	year, month, day, sex := uint64(p.Born.Year), uint64(p.Born.Month), uint64(p.Born.Day), uint64(p.Sex)
	if p.Born.Exact() {
		k.Wide[1] = short(2, year, month, day, sex)
	}
	if words, _ := foldName(p.Name); len(words) > 0 && year != 0 {
		ends := key(hashText(words[0].text), hashText(words[len(words)-1].text))
		k.Narrow[2], k.Wide[0] = short(3, ends, sex, year, min(month, day), max(month, day)), short(4, ends, year)
	}
	return k
}

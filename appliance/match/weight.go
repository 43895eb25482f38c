package match

import (
	"math"
	"slices"
)

// PairEvidence is the evidence that two persons of different registers are the same. It depends only on
// the two persons: every name is treated as common.
type PairEvidence struct {
	Reasons []Reason

	stranger, family float32 // bits
}

// WeighPair returns the evidence that a and b are one person. Relatives are compared by name.
func WeighPair(a, b Person) PairEvidence {
	x := Index{freq: &frequencies{}}
	a.Household, a.Area = 0, 0
	first, second := x.externalRecord(&a), x.externalRecord(&b)
	v := weigh(&first, &second, priors{kin: math.Inf(1)})
	// Namesakes are frequent among millions, so a completely different mother's name weighs
	// more than a misspelled one.
	m, n := newRecord(&Person{Name: a.Mother.Name}, nil), newRecord(&Person{Name: b.Mother.Name}, nil)
	if _, why := weighName(&m, &n); why == NameDiffers {
		v.bits, v.reasons = v.bits-3, append(v.reasons, MotherDiffers)
	}
	return PairEvidence{v.reasons, float32(v.bits), float32(v.family)}
}

// Bits returns the two weights of w, so that it can be stored and then rebuilt by [NewPairEvidence].
func (w PairEvidence) Bits() (stranger, family float32) { return w.stranger, w.family }

// NewPairEvidence returns the evidence with the given Reasons and Bits.
func NewPairEvidence(reasons []Reason, stranger, family float32) PairEvidence {
	return PairEvidence{reasons, stranger, family}
}

// Has reports whether r is among w.Reasons.
func (w PairEvidence) Has(r Reason) bool { return slices.Contains(w.Reasons, r) }

// Similarity returns the probability of a match, assuming that one in the given number of pairs matches.
func (w PairEvidence) Similarity(pairs float64) float64 {
	bits := float64(w.stranger) - math.Log2(pairs)
	if w.Has(MotherSame) || w.Has(FatherSame) {
		bits = min(bits, float64(w.family)+joinedPrior)
	}
	return probability(bits)
}

// Fingerprints are short hashes of a person's details, for callers that cannot hold an Index of all
// persons. Persons who share a hash are candidates for [WeighPair]. A hash is 0 if its fields are
// unknown.
type Fingerprints struct {
	// Narrow keys are selective among millions of records. They hash the personal number; the
	// insurance number; and the surname, given name, sex and date of birth, with day and month
	// in either order.
	Narrow [3]uint32
	// Wide keys are selective among a few thousand records. They hash the surname, given name
	// and year of birth; and the date of birth and sex.
	Wide [2]uint32
}

// FingerprintsOf returns the hashes by which candidate duplicates of p are found.
func FingerprintsOf(p Person) (k Fingerprints) {
	short := func(parts ...uint64) uint32 { return max(uint32(key(parts...)>>16), 1) }
	for i, number := range [...]string{cleanNumber(p.Number), cleanInsurance(p.Insurance)} {
		if number != "" { // an insurance card may show the personal number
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

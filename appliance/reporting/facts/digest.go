package facts

import (
	"hash/maphash"

	"tramxa/appliance/population"
)

var digestSeed = maphash.MakeSeed()

// Digest returns a hash of everything that f says about the months through last. Records that change only later
// months leave it unchanged. Digests are comparable only within one process.
func (f *Facts) Digest(last population.Period) uint64 {
	d, ok := f.Tally(digestKey{}).(rowDigest)
	if !ok || d.last != last {
		d = rowDigest{last, f.hashRows(last)}
		f.SetTally(digestKey{}, d)
	}
	return d.sum + maphash.Comparable(digestSeed, f.Opening) + maphash.Comparable(digestSeed, f.Recorded)
}

type digestKey struct{}

// A rowDigest is the result of hashRows as a Tally, because the home page asks for it after every save.
type rowDigest struct {
	last population.Period
	sum  uint64
}

// Update implements [Tally].
func (d rowDigest) Update(c Change) Tally {
	d.sum += c.Added.hashRows(d.last) - c.Removed.hashRows(d.last)
	return d
}

// hashRows hashes the spells and events through last. New records renumber the tables and reorder the spells, so
// the hashes use ids and are summed.
func (f *Facts) hashRows(last population.Period) (sum uint64) {
	for list, spells := range []Spells{f.Residents, f.Visitors} {
		for _, s := range spells {
			if s.From <= last {
				ids := [...]population.ID{population.ID(list), f.Persons[s.Person], f.Households[s.Household], f.Areas[s.Area]}
				s.Person, s.Household, s.Area, s.To = 0, 0, 0, min(s.To, last+1)
				sum += hashPair(ids, s)
			}
		}
	}
	details := make([]uint64, len(f.Details))
	for event := range f.During(0, last).All() {
		e := *event
		if details[e.Detail] == 0 {
			details[e.Detail] = maphash.Comparable(digestSeed, f.Details[e.Detail])
		}
		ids := [...]population.ID{population.ID(details[e.Detail]), f.Persons[e.Person], f.Persons[e.Mother],
			f.Households[e.Household], f.Households[e.FromHousehold], f.Areas[e.Area], f.Areas[e.FromArea]}
		e.Detail, e.Person, e.Mother, e.Household, e.FromHousehold, e.Area, e.FromArea = 0, 0, 0, 0, 0, 0, 0
		sum += hashPair(ids, e)
	}
	return sum
}

func hashPair[A, B comparable](a A, b B) uint64 {
	return maphash.Comparable(digestSeed, struct {
		a A
		b B
	}{a, b})
}

package families

import (
	"slices"
	"time"
)

// A Split makes a new commune of one area of a book. The station keeps the whole book.
type Split struct {
	From string // code
	Area int
	To   Unit
	Day  time.Time
}

// Places returns the two communes that share the book b after the split.
func (s Split) Places(b *Book) []Place {
	part := func(moved bool) []*Book {
		other := func(r Resident) bool { return (r.Area == s.Area) != moved }
		part := *b
		part.whole, part.Months = b, make(map[time.Month][]Resident)
		for month, list := range b.Months {
			part.Months[month] = slices.DeleteFunc(slices.Clone(list), other)
		}
		part.Events = slices.DeleteFunc(slices.Clone(b.Events), func(e Event) bool { return other(e.Who) })
		return []*Book{&part}
	}
	return []Place{{b.Unit, part(false)}, {s.To, part(true)}}
}

// entire returns the book of which b is a part, or else b.
func (b *Book) entire() *Book {
	if b.whole != nil {
		return b.whole
	}
	return b
}

// AddMissed adds a single man who lives alone in the first area, and whom the book finds in December.
// Call it after Province.Finish.
func (b *Book) AddMissed(f Facts, household int) {
	b.serial++
	b.Months[time.December] = append(b.Months[time.December], Resident{ID: b.serial, Hamlet: b.Areas[0].Hamlet, Area: b.Areas[0].Number, Household: household,
		Head: true, Male: true, Born: f.Born, Ethnicity: 1, Marital: Single, Residence: Present, person: &Person{Facts: f, Male: true}})
}

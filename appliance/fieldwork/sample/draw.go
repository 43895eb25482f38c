package sample

import (
	"bytes"
	"cmp"
	"crypto/sha256"
	"errors"

	"tramxa/appliance/lib/smallsort"
	"tramxa/appliance/population"
	"tramxa/appliance/register"
)

// segmentSize is the usual number of households in a segment, about half a day's walk.
const segmentSize = 20

// ErrEmpty means that the register has no residents to draw from.
var ErrEmpty = errors.New("the register has no residents in this commune")

// Draw fills in the frame and the sample of o, using o.Seed. It draws up to the given numbers of
// households and segments, from the open households for which in returns true.
func (o *Order) Draw(book *register.View, households, segments int, in func(*population.Household) bool) error {
	residents := make(map[population.ID]int)
	err := book.PersonSummaries(func(p *population.Person) bool {
		if isResident(p) {
			residents[p.Household()]++
		}
		return true
	})
	var areas []Segment
	for _, a := range book.Areas() {
		whole := Segment{Area: a.ID}
		for _, h := range book.HouseholdsOf(a.ID) {
			if in(h) {
				whole.Households = append(whole.Households, h.ID)
			}
		}
		areas = append(areas, whole)
	}
	if err := cmp.Or(err, book.Err()); err != nil {
		return err
	}
	o.AsOf = book.NewestSeq()
	return o.DrawFrom(areas, residents, households, segments)
}

// DrawFrom is like Draw but takes the frame: each area as one segment, and the number of residents
// of each household.
func (o *Order) DrawFrom(areas []Segment, residents map[population.ID]int, households, segments int) error {
	var homes []population.ID
	var all []Segment
	o.Frame = Frame{}
	for _, a := range areas {
		homes = append(homes, a.Households...)
		for _, s := range a.split() {
			for _, id := range s.Households {
				s.Persons += residents[id]
			}
			o.Frame.Persons += s.Persons
			all = append(all, s)
		}
	}
	if o.Frame.Persons == 0 {
		return ErrEmpty
	}
	o.Frame.Households, o.Frame.Segments = len(homes), len(all)
	o.Households = Pick(homes, households, func(id population.ID) string { return o.Seed + "/household/" + id.String() })
	o.Segments = Pick(all, segments, func(s Segment) string { return o.Seed + "/segment/" + s.Households[0].String() })
	return nil
}

// split divides an area into segments of nearly equal size.
func (a Segment) split() (list []Segment) {
	n := len(a.Households)
	parts := max((n+segmentSize/2)/segmentSize, min(n, 1))
	for i := range parts {
		from, to := i*n/parts, (i+1)*n/parts
		s := Segment{Area: a.Area, Households: a.Households[from:to], First: i == 0}
		if to < n {
			s.Next = a.Households[to]
		}
		list = append(list, s)
	}
	return list
}

// Pick returns the n units whose keys have the smallest SHA-256, in their original order. That is a
// simple random sample without replacement, which anyone can verify with sha256sum.
func Pick[T any](units []T, n int, key func(T) string) (picked []T) {
	type ranked struct {
		sum   [sha256.Size]byte
		index int
	}
	list := make([]ranked, len(units))
	for i, u := range units {
		list[i] = ranked{sha256.Sum256([]byte(key(u))), i}
	}
	smallsort.Func(list, func(a, b ranked) int { return bytes.Compare(a.sum[:], b.sum[:]) })
	list = list[:min(n, len(list))]
	smallsort.Func(list, func(a, b ranked) int { return a.index - b.index })
	for _, r := range list {
		picked = append(picked, units[r.index])
	}
	return picked
}

// isResident reports whether p counts in the population. p may be nil.
func isResident(p *population.Person) bool { return p != nil && p.Active() && !p.IsVisitor() }

package importer

import (
	"cmp"
	"strconv"
	"strings"

	"tramxa/appliance/exchange/columnmap"
	"tramxa/appliance/population"
)

// A rowOrder judges whether a sheet lists each household's rows together. If it does not, as after sorting
// by name, a row's position says nothing about its household.
type rowOrder struct {
	heads, members int
	misfits        int // members who do not fit the rows above them
	silent         int // members whose rows have no number, head or address of a house
	spouses        int // members who have only their position, and are the spouse of a head

	trends         [sortKeys]trend
	byHead         trend
	numbers, names runs
	homes          map[string]bool // the addresses of the heads so far

	hamlet    string // the last one stated
	area      uint32
	head      population.Member // of the last head's row
	address   string            // the last one in a head's row
	hasSpouse bool              // her spouse has been listed
}

// add takes note of the sheet's next row.
func (o *rowOrder) add(x *columnmap.Person, c clue) {
	m := &x.Member
	for i, value := range sortValues(m) {
		o.trends[i].add(value)
	}

	leavesHamlet := c.hamlet != "" && o.hamlet != "" && c.hamlet != o.hamlet
	o.hamlet, o.area = cmp.Or(c.hamlet, o.hamlet), cmp.Or(c.area, o.area)
	numberIsBack := o.numbers.resumes(c.house, o.hamlet, o.area)
	nameIsBack := o.names.resumes(nameKey(cmp.Or(c.alias, c.head)), "", 0)
	// Only a head's address counts, because the students of many households may have that of one dormitory.
	addressIsBack := o.homes[c.address] && c.address != o.address

	// A list without relations has no heads, but each new number begins a household.
	beginsNumber := m.Relation == 0 && c.head == "" && c.house != "" && o.numbers.isNew
	if m.Relation == population.RelHead || beginsNumber {
		o.heads++
		o.head, o.hasSpouse = *m, false
		if c.address != "" {
			o.address, o.homes[c.address] = c.address, true
		}
		return
	}

	o.members++
	switch {
	case c.house != "":
		o.misfits += count(numberIsBack)
	case c.head != "":
		o.byHead.add(nameKey(c.head))
		o.misfits += count(nameIsBack || o.heads == 0 || sameName(c.head, o.head.Name) && !o.fitsHead(m))
	default:
		o.silent += count(!c.isHome)
		o.spouses += count(m.Relation == population.RelSpouse)
		o.misfits += count(addressIsBack || leavesHamlet || o.heads == 0 || !o.fitsHead(m))
	}
	o.hasSpouse = o.hasSpouse || m.Relation == population.RelSpouse
}

const sortKeys = 5

// sortValues returns the values by which a list may be sorted. Programs differ in how they order diacritics, so
// the names come with and without them.
func sortValues(m *population.Member) [sortKeys]string {
	givenName := func(name string) string { return name[strings.LastIndexByte(name, ' ')+1:] }
	plain, year := nameKey(m.Name), ""
	if m.Born.Year != 0 {
		year = strconv.Itoa(int(m.Born.Year))
	}
	return [...]string{m.Name, givenName(m.Name), plain, givenName(plain), year}
}

// fitsHead reports whether m can have her relation to the last head. A second wife cannot, nor can a son who is
// older than his father.
func (o *rowOrder) fitsHead(m *population.Member) bool {
	const generation = 13 // years
	younger := int(m.Born.Year) - int(o.head.Born.Year)
	undated := m.Born.Year == 0 || o.head.Born.Year == 0

	switch m.Relation {
	case population.RelSpouse:
		return !o.hasSpouse && (m.Sex == population.SexUnknown || m.Sex != o.head.Sex)
	case population.RelChild:
		return undated || younger >= generation
	case population.RelParent:
		return undated || younger < 0
	}
	return true
}

// isShuffled reports whether the rows are not in the order of their households. Any list has a few mistakes and
// late rows, so it takes over a tenth of the members to show that.
func (o *rowOrder) isShuffled() bool {
	if o.heads < 2 || o.members == 0 {
		return false
	}
	if o.misfits >= 2 && 10*o.misfits > o.members {
		return true
	}
	if o.pairsItsCouples() {
		return false
	}

	for _, t := range o.trends {
		if t.isSorted(o.heads) {
			return true
		}
	}
	return o.byHead.isSorted(o.heads)
}

// pairsItsCouples reports whether the only members are spouses, and most heads have a fitting one below them. Sorting
// does not leave rows so. The ages may still rise throughout, as in a hamlet that numbers its oldest couples first.
func (o *rowOrder) pairsItsCouples() bool {
	return o.misfits == 0 && o.spouses == o.members && 2*o.spouses > o.heads
}

// hidesHouseholds reports whether the sheet is shuffled and most of its members say nothing about their households.
func (o *rowOrder) hidesHouseholds() bool { return o.isShuffled() && 2*o.silent > o.members }

// A trend counts how often a value rises and falls from one row to the next.
type trend struct {
	last         string
	rises, falls int
}

func (t *trend) add(value string) {
	if value == "" {
		return
	}
	if t.last != "" {
		t.rises += count(value > t.last)
		t.falls += count(value < t.last)
	}
	t.last = value
}

// isSorted reports whether the values nearly always move one way. A few steps may go against it, because programs
// sort letters such as Đ differently. They must be far fewer than the households, since a list that has each
// household from old to young turns once for each.
func (t trend) isSorted(households int) bool {
	const enough = 8 // fewer values may be in order by chance
	steps, against := t.rises+t.falls, min(t.rises, t.falls)
	return steps >= enough && enough*against <= steps && 3*against < households
}

// runs follows a value that all rows of a household share, such as its number.
type runs struct {
	seen  map[runKey]bool
	last  runKey
	isNew bool // no row had the last value before
}

type runKey struct {
	value, hamlet string
	area          uint32
}

// resumes takes note of a row's value, and reports whether it comes back after rows with another one.
func (r *runs) resumes(value, hamlet string, area uint32) bool {
	if value == "" {
		return false
	}
	if r.seen == nil {
		r.seen = make(map[runKey]bool)
	}

	key := runKey{value, hamlet, area}
	resumes := r.seen[key] && key != r.last
	r.isNew = !r.seen[key]
	r.seen[key], r.last = true, key
	return resumes
}

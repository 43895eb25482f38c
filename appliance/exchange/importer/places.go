package importer

import (
	"cmp"
	"maps"
	"slices"
	"strconv"

	"tramxa/appliance/exchange/columnmap"
)

// spot is an area as the file gives it: an area number and a hamlet name.
type spot struct {
	number uint32
	hamlet string // Key2
}

// stray is how many times rarer than usual a pair of area number and hamlet must be to count as a typo.
const stray = 20

// places assigns each household to an area. If area number and hamlet conflict, the majority of
// rows decides:
//
//   - A few households of a hamlet with a different area number move to the hamlet's usual area.
//   - A few households of an area with a different hamlet name stay in that area.
//   - If area numbers restart in every hamlet, each combination is a separate area.
func (a *assembly) places() {
	a.fillAreas()
	count := make(map[spot]int)
	for _, g := range a.groups {
		count[spot{g.area, a.key(g.hamlet)}]++
	}
	usual := make(map[string]spot) // of a hamlet
	owner := make(map[uint32]spot) // of a number
	for _, s := range slices.SortedFunc(maps.Keys(count), func(x, y spot) int {
		return cmp.Or(count[y]-count[x], cmp.Compare(x.number, y.number), cmp.Compare(x.hamlet, y.hamlet))
	}) {
		if _, ok := usual[s.hamlet]; !ok {
			usual[s.hamlet] = s
		}
		if _, ok := owner[s.number]; !ok {
			owner[s.number] = s
		}
	}
	index := make(map[spot]int)
	for i := range a.groups {
		g := &a.groups[i]
		s := spot{g.area, a.key(g.hamlet)}
		home, own := usual[s.hamlet], owner[s.number]
		switch {
		case s.number == 0, s == home && s == own:
		case s.hamlet != "" && s != home && count[s]*stray <= count[home]:
			g.lose(columnmap.ColArea, strconv.Itoa(int(g.area)), OtherArea)
			s, g.moved = home, true
		case s != own && (s.hamlet == "" || count[s]*stray <= count[own]):
			if s.hamlet != "" {
				g.lose(columnmap.ColHamlet, g.hamlet, OtherHamlet)
			}
			s = own
		}
		if s.number != 0 && s != owner[s.number] {
			g.area = 0 // the number restarts in this hamlet, so the station assigns one
		} else {
			g.area = s.number
		}
		at, ok := index[s]
		if !ok {
			at = len(a.book.Areas)
			index[s] = at
			a.book.Areas = append(a.book.Areas, Area{Number: g.area, Hamlet: g.hamlet})
		}
		g.Area = at
	}
}

func (g *group) lose(c columnmap.Column, written string, why Reason) {
	g.Lost = append(g.Lost, DroppedValue{Line: g.Lines[0], Column: c, Written: written, Reason: why})
}

// fillAreas gives a household without an area number that of the previous household in its
// hamlet, or else of the next one. Files often state the number only once.
func (a *assembly) fillAreas() {
	for _, step := range []int{1, -1} {
		last := make(map[string]uint32)
		for i := range a.groups {
			if step < 0 {
				i = len(a.groups) - 1 - i
			}
			g := &a.groups[i]
			k := a.key(g.hamlet)
			g.area = cmp.Or(g.area, last[k])
			last[k] = g.area
		}
	}
}

package importer

import (
	"cmp"
	"maps"
	"slices"
	"strconv"

	"tramxa/appliance/exchange/columnmap"
)

// spot is an area as written: its number with its hamlet.
type spot struct {
	number uint32
	hamlet string // Key2
}

// stray is how many times more households the usual area of a hamlet has than
// one that is taken for a slip.
const stray = 20

// places decides which area each household belongs to. Number and hamlet may
// contradict each other; all lines together tell which is the slip:
//
//   - a few households of a hamlet under another number than the rest stand in
//     the area of the rest;
//   - a few households of a number under another hamlet than the rest stand in
//     the area, whatever their hamlet is called;
//   - numbers that begin anew in every hamlet are areas of their own.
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
			g.area = 0 // another hamlet's own count: the station gives a number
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
	g.Lost = append(g.Lost, Lost{Line: g.Lines[0], Column: c, Written: written, Reason: why})
}

// fillAreas gives households without an area that of the household before them
// in their hamlet, else of the one after: it was written once.
func (a *assembly) fillAreas() {
	for _, step := range []int{1, -1} {
		last := make(map[string]uint32)
		for i := range a.groups {
			if step < 0 {
				i = len(a.groups) - 1 - i
			}
			g := &a.groups[i]
			k := a.key(g.hamlet)
			if g.area == 0 {
				g.area = last[k]
			}
			last[k] = g.area
		}
	}
}

package disclosure

import (
	"iter"
	"math"
	"slices"
)

// MinCount is the smallest nonzero count that is published. For each smaller count, the published cells
// leave a reader at least this many possible values.
const MinCount = 5

// Small reports whether the count n must be hidden.
func Small(n int) bool { return n > 0 && n < MinCount }

// A Cell is a position in a Table. Index 0 of an axis is the total over that axis, and unused
// axes are 0.
type Cell [4]int

// A Table is a table of counts with all its totals.
type Table struct {
	size, stride Cell
	counts       []int
	state        []state

	// signs, if set, makes axis 2 a balance. See SetBalance.
	signs []int
	// bounds holds what other publications reveal about each cell. It is nil if they reveal nothing.
	bounds []bound
	// hiddenRows lists the arguments of HideRow.
	hiddenRows []int
}

type bound uint8

const (
	atLeast bound = 1 + iota // a reader may know that the count is no lower
	known
)

type state uint8

const (
	shown     state = iota
	published       // shown in another table, so hiding it here protects nothing
	hidden          // hidden to protect another cell
	protected       // hidden, and must not follow from the shown cells
)

const balanceAxis = 2

// NewTable returns a table of zeros with up to four axes. Each size includes the total, so an axis
// of size 1 has only its total.
func NewTable(sizes ...int) *Table {
	t, n := &Table{size: Cell{1, 1, 1, 1}}, 1
	copy(t.size[:], sizes)
	for axis := len(t.size) - 1; axis >= 0; axis-- {
		t.stride[axis], n = n, n*t.size[axis]
	}
	t.counts, t.state = make([]int, n), make([]state, n)
	return t
}

// SetBalance makes axis 2 a population balance, in which index i adds to the population or subtracts
// from it according to signs[i]. The total of that axis is not a cell and cannot be hidden, because
// the populations at two dates reveal it.
func (t *Table) SetBalance(signs []int) { t.signs = signs }

func (t *Table) index(c Cell) int {
	return c[0]*t.stride[0] + c[1]*t.stride[1] + c[2]*t.stride[2] + c[3]*t.stride[3]
}

// Cells returns the cells of t, totals included. The last axis varies fastest.
func (t *Table) Cells() iter.Seq[Cell] { return t.cellsOfRows(0, t.size[0]) }

// cellsOfRows returns the cells of n rows, starting with the row first.
func (t *Table) cellsOfRows(first, n int) iter.Seq[Cell] {
	return func(yield func(Cell) bool) {
		c := Cell{first}
		for range n * t.stride[0] {
			if (t.signs == nil || c[balanceAxis] != 0) && !yield(c) {
				return
			}
			for axis := len(c) - 1; axis >= 0; axis-- {
				if c[axis]++; c[axis] < t.size[axis] {
					break
				}
				c[axis] = 0
			}
		}
	}
}

// Add adds n to the cell c and to all totals that include it.
func (t *Table) Add(c Cell, n int) {
	if n == 0 {
		return
	}
	indexes, end := [1 << len(c)]int{t.index(c)}, 1
	for axis, at := range c {
		if at != 0 {
			for i, index := range indexes[:end] {
				indexes[end+i] = index - at*t.stride[axis]
			}
			end *= 2
		}
	}
	for _, index := range indexes[:end] {
		t.counts[index] += n
	}
}

// Count returns the count in c, even if it is hidden.
func (t *Table) Count(c Cell) int { return t.counts[t.index(c)] }

// Hidden reports whether c must not be published.
func (t *Table) Hidden(c Cell) bool { return t.state[t.index(c)] >= hidden }

// Protect makes Suppress treat c like a small count.
func (t *Table) Protect(c Cell) { t.state[t.index(c)] = protected }

// Hide hides c, but does not keep it from being derived.
func (t *Table) Hide(c Cell) { t.state[t.index(c)] = max(t.state[t.index(c)], hidden) }

// SetKnown tells Suppress that a reader knows the count in c, so that hiding it would protect nothing.
func (t *Table) SetKnown(c Cell) { t.setBound(c, known) }

func (t *Table) setBound(c Cell, b bound) {
	if t.bounds == nil {
		t.bounds = make([]bound, len(t.counts))
	}
	t.bounds[t.index(c)] = b
}

// slack returns how far the count with index i can fall without contradicting what a reader knows.
func (t *Table) slack(i int) int {
	if t.bounds != nil && t.bounds[i] != 0 {
		return 0
	}
	return t.counts[i]
}

func (t *Table) isKnown(i int) bool {
	return t.state[i] == published || t.bounds != nil && t.bounds[i] == known
}

// inherit makes t a breakdown of parent along axis. The totals of that axis get the state of the
// parent's cells at position at, and all parts of a hidden total are hidden.
func (t *Table) inherit(parent *Table, axis, at int) {
	for c := range t.Cells() {
		total := c
		total[axis] = at
		switch s := parent.state[parent.index(total)]; {
		case c[axis] == 0:
			t.state[t.index(c)] = max(s, published)
		case s >= hidden:
			t.Hide(c)
		}
	}
}

// Suppress hides every small or protected count and, for each, the least informative set of other
// cells that keeps it from being derived from the totals.
func (t *Table) Suppress() {
	var list []Cell
	for c := range t.Cells() {
		if i := t.index(c); t.state[i] == protected || t.state[i] != published && Small(t.counts[i]) {
			t.state[i] = protected
			list = append(list, c)
		}
	}
	around := -1 // the last row that needed the fallback
	for _, c := range list {
		if !t.hideBox(c) && !t.hideSwap(c) && c[0] != around {
			around = c[0]
			t.hideAround(around)
		}
	}
}

// hideBox hides the cheapest box that has a corner at c, and reports whether there is one.
func (t *Table) hideBox(c Cell) bool {
	s := search{Table: t, from: c, least: math.MaxInt}
	if t.swapsWithinPlace(c) {
		s.accept = func(corners []corner, _, _ int) bool { return !slices.ContainsFunc(corners, t.followsFromEvents) }
	}
	s.corners[0] = corner{t.index(c), 1}
	s.extend(0, 1, 0, MinCount, min(MinCount, t.slack(t.index(c))))
	for _, k := range s.best {
		t.state[k.index] = max(t.state[k.index], hidden)
	}
	return s.best != nil
}

// The costs of hiding an additional cell, added to its count. Totals may be known from other sources
// and zeros are easy to guess, so they cost the most.
const (
	costOfCell  = 1 << 10
	costOfTotal = 1 << 30
	costOfZero  = 1 << 40
)

// A corner is a cell of a box. Adding sign*n to each corner, for any n, keeps all totals consistent.
type corner struct{ index, sign int }

// A search finds the cheapest box that has a corner at from and leaves it MinCount possible values.
type search struct {
	*Table
	from    Cell
	corners [1 << len(Cell{})]corner
	best    []corner
	least   int
	// accept, if set, reports whether a box will do. Its arguments are as in extend.
	accept func(corners []corner, up, down int) bool
}

// extend doubles the first n corners along axis, in each possible way. Those corners cost cost, and
// stay non-negative if the count of from rises by up or falls by down.
func (s *search) extend(axis, n, cost, up, down int) {
	if axis == len(s.from) {
		if s.accept == nil || cost < s.least && s.accept(s.corners[:n], up, down) {
			s.best, s.least = append(s.best[:0], s.corners[:n]...), cost
		}
		return
	}
	if s.size[axis] == 1 {
		s.extend(axis+1, n, cost, up, down)
		return
	}
	from, balance := s.from[axis], s.signs != nil && axis == balanceAxis
next:
	for to := 0; to < s.size[axis] && cost < s.least; to++ {
		if to == from || to == 0 && balance || axis == 0 && !s.covers(to, from) {
			continue
		}
		cost, up, down, sign := cost, up, down, -1
		switch {
		case balance:
			sign = -s.signs[from] * s.signs[to]
		case to == 0:
			sign, cost = 1, cost+costOfTotal
		case from == 0:
			sign = 1
		}
		for i, k := range s.corners[:n] {
			k = corner{k.index + (to-from)*s.stride[axis], k.sign * sign}
			s.corners[n+i] = k
			count := s.counts[k.index]
			if k.sign > 0 {
				down = min(down, s.slack(k.index))
			} else {
				up = min(up, s.slack(k.index))
			}
			if count == 0 {
				cost += costOfZero
			} else if s.state[k.index] < hidden {
				cost += costOfCell + count
			}
			if cost >= s.least || up+down+1 < MinCount || s.isKnown(k.index) {
				continue next
			}
		}
		s.extend(axis+1, 2*n, cost, up, down)
	}
}

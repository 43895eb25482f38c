package disclosure

import (
	"cmp"
	"slices"
)

// hideSwap protects a cell that has no box without the total of a place, such as that of one person of unknown
// sex and age. It hides the cells that would change if persons of another cell belonged to c instead, and reports
// whether it found such a cell.
func (t *Table) hideSwap(c Cell) bool {
	if t.signs != nil || t.bounds == nil {
		return false
	}
	cells := t.Cells()
	if t.swapsWithin(c[0]) {
		cells = t.cellsOfRows(c[0], 1)
	}
	var inside, outside []Cell
	for other := range cells {
		switch {
		case !t.isInner(other):
		case includes(c, other):
			inside = append(inside, other)
		case t.Count(other) >= MinCount:
			outside = append(outside, other)
		}
	}
	if outside == nil {
		return false
	}
	to := slices.MaxFunc(inside, func(a, b Cell) int { return cmp.Compare(t.Count(a), t.Count(b)) })
	from := outside[max(0, slices.IndexFunc(outside, func(o Cell) bool { return o[0] == to[0] }))]
	for _, row := range []int{0, to[0], from[0]} {
		for other := range t.cellsOfRows(row, 1) {
			if includes(other, to) != includes(other, from) {
				t.Hide(other)
			}
		}
	}
	return true
}

// swapsWithin reports whether hideSwap can protect each small count of a row with persons of the same place.
func (t *Table) swapsWithin(row int) bool {
	if t.signs != nil || t.bounds == nil {
		return false
	}
	for c := range t.cellsOfRows(row, 1) {
		if t.isInner(c) && t.Count(c) >= MinCount {
			return true
		}
	}
	return false
}

// isInner reports whether c is no total.
func (t *Table) isInner(c Cell) bool {
	for axis, n := range c {
		if n == 0 && t.size[axis] > 1 {
			return false
		}
	}
	return true
}

// includes reports whether c is the cell total, or is added to it.
func includes(total, c Cell) bool {
	for axis, n := range total {
		if n != 0 && n != c[axis] {
			return false
		}
	}
	return true
}

// hideAround hides the counts of a place, and the totals that include them. It is the
// fallback for a cell whose total is published and whose neighbors are too small to form a box.
func (t *Table) hideAround(row int) {
	rows := []int{0, row}
	if t.bounds != nil {
		rows = append(rows, t.coverRows(row)...)
	}
	for _, row := range rows {
		for i := row * t.stride[0]; i < (row+1)*t.stride[0]; i++ {
			if t.state[i] == shown && !t.isKnown(i) {
				t.state[i] = hidden
			}
		}
	}
}

// coverRows returns the places that must be hidden with a row if the totals over places are known: the largest
// ones, until they have MinCount in each cell, or all that there is.
func (t *Table) coverRows(row int) (rows []int) {
	var others []int
	for i := 1; i < t.size[0]; i++ {
		if i != row {
			others = append(others, i)
		}
	}
	slices.SortStableFunc(others, func(a, b int) int { return cmp.Compare(t.counts[b*t.stride[0]], t.counts[a*t.stride[0]]) })
	sums := make([]int, t.stride[0])
	for _, other := range others {
		counts, needed := t.counts[t.index(Cell{other}):][:len(sums)], rows == nil
		for i, n := range counts {
			needed = needed || n > 0 && sums[i] < MinCount
		}
		if needed {
			rows = append(rows, other)
			for i, n := range counts {
				sums[i] += n
			}
		}
	}
	return rows
}

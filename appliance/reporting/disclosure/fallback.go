package disclosure

import (
	"cmp"
	"iter"
	"slices"
)

// swaps reports whether t is a table of the population by place, sex and age whose grand total is known.
func (t *Table) swaps() bool { return t.signs == nil && t.bounds != nil }

// hideSwap protects a cell of a population that has no acceptable box, such as that of one person of unknown sex and
// age. It hides the cells that would change if persons of another cell belonged to c instead, and reports
// whether it found such a cell.
func (t *Table) hideSwap(c Cell) bool {
	if !t.swaps() {
		return false
	}
	to := t.largestPart(c)
	from, ok := t.donor(c, to, t.cellsOfRows(to[0], 1))
	if !ok {
		from, ok = t.donor(c, to, t.Cells())
	}
	if !ok { // try the other sex
		other := Cell{1: Female}
		if to[1] == Female {
			other[1] = Male
		}
		if from, ok = t.donor(c, other, t.Cells()); !ok {
			return false
		}
	}
	for _, row := range []int{0, to[0], from[0]} {
		for other := range t.cellsOfRows(row, 1) {
			if includes(other, to) != includes(other, from) {
				t.Hide(other)
			}
		}
	}
	return true
}

// swapsWithinPlace reports whether hideSwap can protect c without hiding the total or female population of any place.
func (t *Table) swapsWithinPlace(c Cell) bool {
	if !t.swaps() {
		return false
	}
	to := t.largestPart(c)
	_, ok := t.donor(c, to, t.cellsOfRows(to[0], 1))
	return ok
}

// largestPart returns the largest of the inner cells that add up to c.
func (t *Table) largestPart(c Cell) (largest Cell) {
	if t.isInner(c) {
		return c
	}
	cells, most := t.Cells(), -1
	if c[0] > 0 {
		cells = t.cellsOfRows(c[0], 1)
	}
	for part := range cells {
		if t.isInner(part) && includes(c, part) && t.Count(part) > most {
			largest, most = part, t.Count(part)
		}
	}
	return largest
}

// donor returns the first of cells that is an inner cell outside c, is not small, and is female if and only if to is.
func (t *Table) donor(c, to Cell, cells iter.Seq[Cell]) (Cell, bool) {
	for from := range cells {
		if t.isInner(from) && !includes(c, from) && t.Count(from) >= MinCount && (from[1] == Female) == (to[1] == Female) {
			return from, true
		}
	}
	return Cell{}, false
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

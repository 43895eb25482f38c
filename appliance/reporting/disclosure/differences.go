package disclosure

import (
	"cmp"
	"math"
	"slices"
)

// A Subtotal is a sum of cells that a reader can compare with counts published elsewhere.
type Subtotal struct {
	Cells []Cell // none is a total
	// Above is how much a published count that includes the sum exceeds it, or Unbounded.
	Above int
	// Below is how much the sum exceeds a published count that it includes, or Unbounded.
	Below int
}

// Unbounded is the Above or Below of a Subtotal that has no such published count.
const Unbounded = math.MaxInt32

// SuppressDifferences hides more cells after Suppress, so that the difference between a published count and a
// subtotal, or the shown cells of a subtotal, is not a small count. The subtotals must have no cell in common.
func (t *Table) SuppressDifferences(subtotals []Subtotal) {
	owners := make(map[int]*Subtotal) // by the index of a cell
	for i := range subtotals {
		for _, c := range subtotals[i].Cells {
			owners[t.index(c)] = &subtotals[i]
		}
	}
	for i := range subtotals {
		s := &subtotals[i]
		if Small(s.Above) || Small(s.Below) {
			t.hideSubtotal(s, owners)
		}
		t.hideRemainder(s)
	}
}

// hideSubtotal hides the cheapest box that leaves the sum of s MinCount possible values. If there is none, it hides
// the cells of s and their totals.
func (t *Table) hideSubtotal(s *Subtotal, owners map[int]*Subtotal) {
	box := search{Table: t, least: math.MaxInt, accept: func(corners []corner, up, down int) bool {
		changes := make(map[*Subtotal]int)
		for _, k := range corners {
			changes[owners[k.index]] += k.sign
		}
		for o, change := range changes {
			switch {
			case o == nil:
			case change > 0:
				up, down = min(up, o.Above), min(down, o.Below)
			case change < 0:
				up, down = min(up, o.Below), min(down, o.Above)
			}
		}
		return changes[s] != 0 && up+down+1 >= MinCount
	}}
	shown, concealed := t.nonzero(s.Cells)
	start := func(c Cell, cost int) {
		box.from, box.corners[0] = c, corner{t.index(c), 1}
		box.extend(0, 1, cost, MinCount, min(MinCount, t.Count(c)))
	}
	for _, c := range slices.Backward(concealed) {
		start(c, 0)
	}
	if len(shown) > 0 {
		start(shown[0], costOfCell+t.Count(shown[0]))
	}
	for _, k := range box.best {
		t.state[k.index] = max(t.state[k.index], hidden)
	}
	if box.best != nil {
		return
	}
	for _, c := range append(shown, concealed...) {
		for axes := range 1 << len(c) {
			total := c
			for axis := range total {
				if axes>>axis&1 != 0 {
					total[axis] = 0
				}
			}
			t.Hide(total)
		}
	}
}

// hideRemainder hides the smallest shown cell of s if a published count minus the shown cells is small.
func (t *Table) hideRemainder(s *Subtotal) {
	shown, concealed := t.nonzero(s.Cells)
	if len(shown) == 0 || s.Above >= MinCount {
		return
	}
	remainder, sum, total := s.Above, 0, shown[0] // total becomes the smallest total that includes the cells
	for _, c := range append(concealed, shown...) {
		if sum += t.Count(c); t.Hidden(c) {
			remainder += t.Count(c)
		}
		for axis := range total {
			if total[axis] != c[axis] {
				total[axis] = 0
			}
		}
	}
	// Suppress has already allowed for a count that the table itself shows.
	if repeated := s.Above == 0 && t.Count(total) == sum && !t.Hidden(total); repeated || !Small(remainder) {
		return
	}
	t.Protect(shown[0])
	if !t.hideBox(shown[0]) {
		t.hideAround(shown[0][0])
	}
}

// nonzero returns the shown and the hidden cells that count anything, each in ascending order of count.
func (t *Table) nonzero(cells []Cell) (shown, concealed []Cell) {
	for _, c := range slices.SortedStableFunc(slices.Values(cells), func(a, b Cell) int { return cmp.Compare(t.Count(a), t.Count(b)) }) {
		switch {
		case t.Count(c) == 0:
		case t.Hidden(c):
			concealed = append(concealed, c)
		default:
			shown = append(shown, c)
		}
	}
	return shown, concealed
}

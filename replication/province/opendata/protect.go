package opendata

import "math"

// Least is the smallest count above zero that is published. Arithmetic on the rest leaves a
// smaller one at least so many possible values.
const Least = 5

// place is where a cell stands on the three axes of a cube. Index 0 of an axis is its total.
type place [3]int

// cube is a table of counts with all its totals. An axis of size 1 has only its total.
type cube struct {
	size   place
	counts []int
	hidden []bool

	// signs make the last axis a balance: each index adds to the population or takes from
	// it. Its total is then no cell, and cannot be hidden: the stocks of two years tell it.
	signs []int
}

func newCube(size place) *cube {
	n := size[0] * size[1] * size[2]
	return &cube{size: size, counts: make([]int, n), hidden: make([]bool, n)}
}

func (c *cube) index(p place) int { return (p[0]*c.size[1]+p[1])*c.size[2] + p[2] }

// cells yields the places of all cells in order.
func (c *cube) cells(yield func(place) bool) {
	for i := range c.counts {
		p := place{i / c.size[2] / c.size[1], i / c.size[2] % c.size[1], i % c.size[2]}
		if (c.signs == nil || p[2] != 0) && !yield(p) {
			return
		}
	}
}

// add counts n in an inner cell and in its totals.
func (c *cube) add(p place, n int) {
	c.corners(p, place{}, func(i, _ int) { c.counts[i] += n })
}

// corners visits the corners of the box between two places. If each changes by its sign
// times any number, all sums still hold. The sign of p is 1.
func (c *cube) corners(p, q place, visit func(index, sign int)) {
next:
	for across := range 1 << len(p) {
		at, sign := p, 1
		for axis := range p {
			if across>>axis&1 == 0 {
				continue
			}
			if p[axis] == q[axis] {
				continue next
			}
			at[axis] = q[axis]
			if p[axis] != 0 && q[axis] != 0 {
				sign = -sign
			}
		}
		if c.signs != nil {
			sign *= c.signs[p[2]] * c.signs[at[2]]
		}
		visit(c.index(at), sign)
	}
}

// protect hides every small cell, and for each the cheapest box in which it can move.
func (c *cube) protect() {
	var small []place
	for p := range c.cells {
		if n := c.counts[c.index(p)]; n > 0 && n < Least {
			small = append(small, p)
			c.hidden[c.index(p)] = true
		}
	}
	for _, p := range small {
		// There is always a box: the one in which all corners grow together.
		best, least := p, math.MaxInt
		for q := range c.cells {
			if cost, ok := c.cost(p, q); ok && cost < least {
				best, least = q, cost
			}
		}
		c.corners(p, best, func(i, _ int) { c.hidden[i] = true })
	}
}

// What a corner costs beside its count. A total may be known from elsewhere, and a zero is
// easily guessed, so they are the last choices.
const (
	costOfCell  = 1 << 10
	costOfTotal = 1 << 30
	costOfZero  = 1 << 40
)

// cost says what readers lose when the box between p and q is hidden, and whether that
// leaves p enough values without any corner going below zero.
func (c *cube) cost(p, q place) (cost int, ok bool) {
	for axis := range p {
		switch {
		case c.size[axis] == 1:
		case p[axis] == q[axis]:
			return 0, false
		case q[axis] == 0:
			cost += costOfTotal
		}
	}
	up, down := Least, Least
	c.corners(p, q, func(i, sign int) {
		n := c.counts[i]
		if sign > 0 {
			down = min(down, n)
		} else {
			up = min(up, n)
		}
		if n == 0 {
			cost += costOfZero
		} else if !c.hidden[i] {
			cost += costOfCell + n
		}
	})
	return cost, up+down+1 >= Least
}

package opendata

import "math"

// MinCount is the smallest nonzero count that is published. For each smaller count, the published cells
// leave a reader at least this many possible values.
const MinCount = 5

// A coord is the position of a cell in a three-dimensional table. Index 0 of an axis is its total.
type coord [3]int

// cube is a table of counts with all its totals. An axis of size 1 has only its total.
type cube struct {
	size   coord
	counts []int
	hidden []bool

	// signs, if set, makes the last axis a balance, in which each index adds to the population
	// or subtracts from it. Its total is not a cell and cannot be suppressed, because the
	// populations of two years reveal it.
	signs []int
}

func newCube(size coord) *cube {
	n := size[0] * size[1] * size[2]
	return &cube{size: size, counts: make([]int, n), hidden: make([]bool, n)}
}

func (c *cube) index(p coord) int { return (p[0]*c.size[1]+p[1])*c.size[2] + p[2] }

func (c *cube) cells(yield func(coord) bool) {
	for i := range c.counts {
		p := coord{i / c.size[2] / c.size[1], i / c.size[2] % c.size[1], i % c.size[2]}
		if (c.signs == nil || p[2] != 0) && !yield(p) {
			return
		}
	}
}

// add adds n to the cell p and to all totals that include it.
func (c *cube) add(p coord, n int) {
	c.corners(p, coord{}, func(i, _ int) { c.counts[i] += n })
}

// corners visits the cells at the corners of the box that the cells p and q span. Adding sign*n to
// each, for any n, keeps the table's totals consistent. The sign of p is 1.
func (c *cube) corners(p, q coord, visit func(index, sign int)) {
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

// suppress hides every count below MinCount and, for each, the least informative set of other cells
// that keeps it from being derived from the totals.
func (c *cube) suppress() {
	var small []coord
	for p := range c.cells {
		if n := c.counts[c.index(p)]; n > 0 && n < MinCount {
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

// The costs of hiding an additional cell, added to its count. Totals may be known from other sources
// and zeros are easy to guess, so they cost the most.
const (
	costOfCell  = 1 << 10
	costOfTotal = 1 << 30
	costOfZero  = 1 << 40
)

// cost returns the information lost by hiding the corners of the box that the cells p and q span. ok
// reports whether a reader is then left with at least MinCount possible values for p.
func (c *cube) cost(p, q coord) (cost int, ok bool) {
	for axis := range p {
		switch {
		case c.size[axis] == 1:
		case p[axis] == q[axis]:
			return 0, false
		case q[axis] == 0:
			cost += costOfTotal
		}
	}
	up, down := MinCount, MinCount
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
	return cost, up+down+1 >= MinCount
}

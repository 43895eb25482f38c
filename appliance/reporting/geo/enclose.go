package geo

import (
	"math"
	"slices"

	"github.com/paulmach/orb"
	"github.com/paulmach/orb/planar"
	"github.com/paulmach/orb/simplify"
)

const (
	// gridStep is the side of a cell of Enclose in degrees: about 440 m.
	gridStep = 0.004
	// maxBorder limits the total length of the borders that Enclose draws, in cells.
	maxBorder = 5_000_000
)

// Enclose returns the outer boundary of shapes, accurate to about 500 m. Unlike Collection.Dissolve, it
// works on simplified shapes, whose common borders have different points. The result has no holes, and no
// Rings if the shapes are empty, far too long, or not in Viet Nam.
func Enclose(code string, shapes []Shape) Shape {
	var rings []orb.Ring
	length := 0.0
	for _, s := range shapes {
		for _, r := range s.Polygons() {
			rings, length = append(rings, r), length+planar.Length(r)
		}
	}
	bound := orb.MultiPoint(slices.Concat(rings...)).Bound()
	if !vietnam.Contains(bound.Min) || !vietnam.Contains(bound.Max) || length/gridStep > maxBorder {
		return Shape{Code: code}
	}
	g := newGrid(bound)
	for _, r := range rings {
		for i := range r {
			g.draw(r[i], r[(i+1)%len(r)])
		}
	}
	g.fillOutside()
	return shapesOf(map[string][]orb.Ring{code: g.trace()})[0]
}

// A grid is a raster with a margin of empty cells. A cell has the index of its lower left corner.
type grid struct {
	origin orb.Point
	width  int
	cells  []uint8
}

// The values of a cell.
const (
	inner = iota // or not yet reached from the outside
	border
	outer
)

func newGrid(b orb.Bound) *grid {
	b = b.Pad(3 * gridStep)
	width, height := int((b.Right()-b.Left())/gridStep), int((b.Top()-b.Bottom())/gridStep)
	return &grid{b.Min, width, make([]uint8, width*height)}
}

func (g *grid) draw(a, b orb.Point) {
	steps := math.Ceil(2*planar.Distance(a, b)/gridStep) + 1
	for i := 0.0; i <= steps; i++ {
		x, y := a[0]+(b[0]-a[0])*i/steps, a[1]+(b[1]-a[1])*i/steps
		g.cells[int((y-g.origin[1])/gridStep)*g.width+int((x-g.origin[0])/gridStep)] = border
	}
}

// fillOutside marks the cells that can be reached from the margin without crossing a border.
func (g *grid) fillOutside() {
	for front := []int{0}; len(front) > 0; front = front[1:] {
		for _, step := range [...]int{-1, 1, -g.width, g.width} {
			if i := front[0] + step; i >= 0 && i < len(g.cells) && g.cells[i] == inner {
				g.cells[i], front = outer, append(front, i)
			}
		}
	}
}

// trace returns the boundaries between the outer cells and the others.
func (g *grid) trace() (rings []orb.Ring) {
	next := make(map[int][]int) // the corners that follow a corner, counterclockwise
	var starts []int
	w := g.width
	for i, c := range g.cells {
		if c != border {
			continue
		}
		for _, side := range [...][3]int{{i - w, i, i + 1}, {i + 1, i + 1, i + w + 1}, {i + w, i + w + 1, i + w}, {i - 1, i + w, i}} {
			if neighbor, from, to := side[0], side[1], side[2]; g.cells[neighbor] == outer {
				next[from], starts = append(next[from], to), append(starts, from)
			}
		}
	}
	for _, at := range starts {
		var ring orb.Ring
		for len(next[at]) > 0 {
			ring = append(ring, orb.Point{g.origin[0] + float64(at%w)*gridStep, g.origin[1] + float64(at/w)*gridStep})
			from := at
			at, next[from] = next[from][0], next[from][1:]
		}
		if len(ring) > 0 {
			ring = append(ring, ring[0])
			if smooth := simplify.VisvalingamThreshold(2 * gridStep * gridStep).Ring(ring.Clone()); len(smooth) > 8 {
				ring = smooth // a small island keeps its cells
			}
			rings = append(rings, ring)
		}
	}
	return rings
}

package geo

import (
	"maps"
	"slices"

	"github.com/paulmach/orb"
)

// Dissolve returns the common outline of the units for which keep returns true, without the borders between
// them. A border remains if its two sides were drawn with different points. The result has no Rings if
// there is no such unit.
func (c *Collection) Dissolve(code string, keep func(code string) bool) Shape {
	type point = [2]int32
	edges := make(map[point][]point) // the points that each point is joined to
	toggle := func(a, b point) {
		if i := slices.Index(edges[a], b); i >= 0 {
			edges[a] = slices.Delete(edges[a], i, i+1)
		} else {
			edges[a] = append(edges[a], b)
		}
	}
	var starts []point
	for _, unit := range slices.Sorted(maps.Keys(c.rings)) {
		if !keep(unit) {
			continue
		}
		for _, ring := range c.rings[unit] {
			for i := range ring {
				if a, b := cell(ring[i]), cell(ring[(i+1)%len(ring)]); a != b {
					toggle(a, b)
					toggle(b, a)
					starts = append(starts, a)
				}
			}
		}
	}
	// Every point has an even number of edges left, so a walk can end only where it began.
	var rings []orb.Ring
	for _, at := range starts {
		var ring orb.Ring
		for len(edges[at]) > 0 {
			next := edges[at][0]
			toggle(at, next)
			toggle(next, at)
			ring, at = append(ring, orb.Point{float64(at[0]) / perDegree, float64(at[1]) / perDegree}), next
		}
		if len(ring) >= 3 {
			rings = append(rings, append(ring, ring[0]))
		}
	}
	if rings == nil {
		return Shape{Code: code}
	}
	return shapesOf(map[string][]orb.Ring{code: rings})[0]
}

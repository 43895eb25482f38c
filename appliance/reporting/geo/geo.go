// Package geo reads the boundaries of communes and provinces from GeoJSON or TopoJSON, finds neighboring
// communes, and simplifies the boundaries until a province fits in one document of the hub.
//
// No map is shipped or downloaded: each province imports its own. The boundaries are for
// displaying figures, never for deciding where a border runs.
package geo

import (
	"cmp"
	"maps"
	"math"
	"slices"

	"github.com/paulmach/orb"
	"github.com/paulmach/orb/planar"
	"github.com/paulmach/orb/simplify"

	"tramxa/appliance/lib/smallsort"
)

const (
	// perDegree is the resolution of stored points: about 11 m.
	perDegree = 10_000
	// maxPoints is the number of points that a province is simplified to, which is enough for a page.
	maxPoints = 12_000
	// maxRings is the maximum number of islands and holes stored per commune.
	maxRings = 60
)

// Shape is the outline of a commune or a province.
type Shape struct {
	Code       string   `json:"code"`
	Rings      []Ring   `json:"rings"` // the largest first; a ring inside another is a hole
	Neighbours []string `json:"neighbours,omitempty"`

	Merged bool `json:"-"` // Rings are those of several former communes
	Stale  bool `json:"-"` // the border has changed since the outline was drawn, or a former commune's outline is missing
}

// Polygons returns the points of all rings.
func (s Shape) Polygons() (rings []orb.Ring) {
	for _, r := range s.Rings {
		rings = append(rings, r.Points())
	}
	return rings
}

// Bound returns the bounding box of all rings.
func (s Shape) Bound() orb.Bound { return orb.MultiPoint(slices.Concat(s.Polygons()...)).Bound() }

// Ring is a closed polygon boundary, stored as alternating longitude and latitude in 1/10,000 degree.
// Each point is an offset from the previous one.
type Ring []int32

// Points returns the boundary's points as longitude and latitude in degrees.
func (r Ring) Points() (points orb.Ring) {
	var x, y int32
	for i := 0; i+1 < len(r); i += 2 {
		x, y = x+r[i], y+r[i+1]
		points = append(points, orb.Point{float64(x) / perDegree, float64(y) / perDegree})
	}
	return points
}

func cell(p orb.Point) [2]int32 {
	return [2]int32{int32(math.Round(p[0] * perDegree)), int32(math.Round(p[1] * perDegree))}
}

func ringOf(points orb.Ring) (r Ring) {
	var last [2]int32
	for _, p := range points {
		if at := cell(p); at != last {
			r, last = append(r, at[0]-last[0], at[1]-last[1]), at
		}
	}
	return r
}

// shapesOf simplifies the boundary polygons of each commune and returns the shapes, sorted by commune code.
func shapesOf(rings map[string][]orb.Ring) []Shape {
	near := neighbours(rings)
	reduce(rings)
	var shapes []Shape
	for _, code := range slices.Sorted(maps.Keys(rings)) {
		shapes = append(shapes, Shape{Code: code, Rings: encodeRings(rings[code]), Neighbours: near[code]})
	}
	return shapes
}

func encodeRings(list []orb.Ring) (rings []Ring) {
	for _, r := range list {
		rings = append(rings, ringOf(r))
	}
	return rings
}

// reduce sorts the polygons of each commune by size, and simplifies them to maxPoints in all.
func reduce(rings map[string][]orb.Ring) {
	for code, list := range rings {
		smallsort.StableFunc(list, func(a, b orb.Ring) int { return cmp.Compare(math.Abs(planar.Area(b)), math.Abs(planar.Area(a))) })
		rings[code] = list[:min(len(list), maxRings, max(1, maxPoints/len(rings)/2))]
	}
	for tolerance := 1.0 / perDegree; simplifyRings(rings, tolerance) > maxPoints && tolerance < 1; {
		tolerance *= 1.5
	}
}

// simplifyRings drops detail smaller than tolerance and returns the number of points left.
func simplifyRings(rings map[string][]orb.Ring, tolerance float64) (points int) {
	for _, list := range rings {
		for i, r := range list {
			list[i] = simplify.VisvalingamThreshold(tolerance * tolerance).Ring(r)
			points += len(list[i])
		}
	}
	return points
}

// neighbours finds the communes that have a point in common.
func neighbours(rings map[string][]orb.Ring) map[string][]string {
	at, near := make(map[[2]int32][]string), make(map[string][]string)
	for _, code := range slices.Sorted(maps.Keys(rings)) {
		for _, p := range slices.Concat(rings[code]...) {
			there := at[cell(p)]
			if slices.Contains(there, code) {
				continue
			}
			for _, other := range there {
				if !slices.Contains(near[code], other) {
					near[code], near[other] = append(near[code], other), append(near[other], code)
				}
			}
			at[cell(p)] = append(there, code)
		}
	}
	return near
}

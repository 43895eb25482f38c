package geo

import (
	"encoding/json"
	"math"

	"github.com/paulmach/orb"
)

// SyntheticMap returns the GeoJSON of a fictional province for the demo and tests: a distorted
// hexagonal grid with one cell for each code.
func SyntheticMap(codes []string) []byte {
	const steps = 12 // points on a side
	columns := int(math.Ceil(math.Sqrt(float64(len(codes)))))
	var features []any
	for i, code := range codes {
		// Corners have integer coordinates, so that neighbors share exactly the same points.
		x, y := 2*(i%columns)+i/columns%2, -3*(i/columns)
		corners := [][2]int{{x, y + 2}, {x - 1, y + 1}, {x - 1, y - 1}, {x, y - 2}, {x + 1, y - 1}, {x + 1, y + 1}, {x, y + 2}}
		var ring orb.Ring
		for c, to := range corners[1:] {
			from := corners[c]
			for s := range steps {
				ring = append(ring, bend(float64(from[0]*(steps-s)+to[0]*s)/steps*.87, float64(from[1]*(steps-s)+to[1]*s)/steps*.55))
			}
		}
		features = append(features, map[string]any{"type": "Feature", "properties": map[string]string{"code": code},
			"geometry": map[string]any{"type": "Polygon", "coordinates": []orb.Ring{append(ring, ring[0])}}})
	}
	file, _ := json.Marshal(map[string]any{"type": "FeatureCollection", "features": features}) // cannot fail for these types
	return file
}

func bend(x, y float64) orb.Point {
	for _, waves := range []float64{.9, 2.3, 5.9, 13} {
		x += .42 / waves * math.Sin(waves*(y+1))
		y += .42 / waves * math.Sin(waves*(x+2))
	}
	return orb.Point{107.8 + x/20, 14.2 + y/20}
}

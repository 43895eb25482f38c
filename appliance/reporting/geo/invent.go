package geo

import (
	"encoding/json"
	"math"

	"github.com/paulmach/orb"
)

// Invent returns a GeoJSON file of a province that does not exist, for the demo and for tests:
// a honeycomb with a cell for each code, bent so that borders wind.
func Invent(codes []string) []byte {
	const steps = 12 // points on a side
	columns := int(math.Ceil(math.Sqrt(float64(len(codes)))))
	var features []any
	for i, code := range codes {
		// Corners lie on whole numbers, so that neighbours get the very same points.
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
	file, _ := json.Marshal(map[string]any{"type": "FeatureCollection", "features": features}) // plain values
	return file
}

func bend(x, y float64) orb.Point {
	for _, waves := range []float64{.9, 2.3, 5.9, 13} {
		x += .42 / waves * math.Sin(waves*(y+1))
		y += .42 / waves * math.Sin(waves*(x+2))
	}
	return orb.Point{107.8 + x/20, 14.2 + y/20}
}

package geo

import (
	"bytes"
	"math"
	"os"
	"regexp"
	"testing"

	"github.com/paulmach/orb"
	"github.com/paulmach/orb/planar"

	"tramxa/appliance/lib/testfiles"
)

func squareShape(x, y, side float64) Shape {
	return Shape{Rings: []Ring{ringOf(orb.Ring{{x, y}, {x + side, y}, {x + side, y + side}, {x, y + side}, {x, y}})}}
}

func TestEnclose(t *testing.T) {
	// Two squares with a sliver between them, and a tiny island.
	rings := Enclose("52", []Shape{squareShape(108, 14, 0.5), squareShape(108.501, 14, 0.5), squareShape(112, 16, 0.001)}).Polygons()
	if len(rings) != 2 || math.Abs(math.Abs(planar.Area(rings[0]))-0.5) > 0.02 || len(rings[0]) > 12 || planar.DistanceFrom(rings[1], orb.Point{112, 16}) > 0.01 {
		t.Errorf("got %v", rings)
	}
	for _, shapes := range [][]Shape{nil, {{Rings: []Ring{{}}}}, {squareShape(108, 14, 0.5), squareShape(2, 48, 1)}} {
		if s := Enclose("52", shapes); s.Rings != nil {
			t.Errorf("%v gives %v", shapes, s)
		}
	}
}

func TestEncloseKeepsTheArchipelagos(t *testing.T) {
	for _, province := range []string{"48", "56"} { // with Hoàng Sa and Trường Sa
		file, err := os.ReadFile(testfiles.SharedDataPath(t, "map/"+province+".topojson"))
		if err != nil {
			t.Fatal(err)
		}
		var codes []string
		for _, m := range regexp.MustCompile(`"code":"(\d+)"`).FindAllSubmatch(file, -1) {
			codes = append(codes, string(m[1]))
		}
		shapes, err := Read(bytes.NewReader(file), codes)
		if err != nil {
			t.Fatal(err)
		}
		outline := Enclose(province, shapes)
		for _, s := range shapes {
			if !outline.Bound().Pad(0.5).Contains(s.Bound().Center()) {
				t.Errorf("%s: commune %s at %v lies outside %v", province, s.Code, s.Bound(), outline.Bound())
			}
		}
	}
}

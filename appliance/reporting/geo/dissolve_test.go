package geo

import (
	"bytes"
	"math"
	"slices"
	"testing"

	"github.com/paulmach/orb/planar"
)

func TestProvinces(t *testing.T) {
	communes := []string{"00025", "52001", "52002", "52003"}
	collect := func(name string, codes ...string) *Collection {
		c := NewCollection(append([]string{"01", "25", "52"}, communes...))
		if err := c.Add(name, bytes.NewReader(SyntheticMap(codes))); err != nil {
			t.Fatal(err)
		}
		return c
	}
	for _, c := range []struct {
		name        string
		codes, want []string
	}{
		{"tinh.geojson", []string{"1", "25", "52"}, []string{"01", "25", "52"}},
		{"phu-tho.geojson", []string{"25"}, []string{"25"}},
		{"xa.geojson", []string{"25", "52001"}, []string{"00025", "52001"}},
		{"52.geojson", []string{"52001", "52999"}, []string{"52", "52001"}},
	} {
		if got := collect(c.name, c.codes...).Codes(); !slices.Equal(got, c.want) {
			t.Errorf("%s with %v has %v, want %v", c.name, c.codes, got, c.want)
		}
	}

	c := collect("xa.geojson", communes...)
	all := func(string) bool { return true }
	parts, err := c.Shapes(all)
	if err != nil {
		t.Fatal(err)
	}
	want := 0.0
	for _, s := range parts {
		want += math.Abs(planar.Area(s.Rings[0].Points()))
	}
	whole := c.Dissolve("52", all)
	if got := math.Abs(planar.Area(whole.Rings[0].Points())); len(whole.Rings) != 1 || math.Abs(got-want) > want/1000 {
		t.Errorf("the province has %d rings and the area %g, want one ring of %g", len(whole.Rings), got, want)
	}
}

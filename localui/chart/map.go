package chart

import (
	"cmp"
	"math"
	"slices"

	"github.com/paulmach/orb"
	"github.com/paulmach/orb/planar"

	"tramxa/localui/printout/pdf"
)

// Area is a commune or hamlet on a map. It is drawn as an outline if it has Rings, and
// otherwise as a circle at Point. An Area with neither goes in a row below the map.
type Area struct {
	Code, Name string
	Tip, Href  string
	Value      float64    // NaN if unknown
	Size       float64    // relative size of the circle, in any unit
	Rings      []orb.Ring // in degrees, largest first
	Point      orb.Point
	Marked     bool
}

// Map is a choropleth map: it shades each area by its value.
type Map struct {
	Title   string
	Areas   []Area
	Classes ColorScale
	None    string // legend text for areas without a value
}

// archipelago is an offshore island group. Every map with outlines shows Vietnam's two as insets,
// whatever the province.
type archipelago struct {
	code, name string
	islands    []orb.Point // main islands, drawn if the map has no outline for the archipelago
}

var archipelagos = []archipelago{
	{"20333", "QĐ. Hoàng Sa", []orb.Point{{111.6, 16.5}, {112.3, 16.8}, {111.2, 15.8}, {112.7, 16.7}, {111.5, 17.1}, {112.5, 16.0}}},
	{"22736", "QĐ. Trường Sa", []orb.Point{{111.9, 8.6}, {114.3, 11.4}, {114.4, 10.2}, {114.3, 9.9}, {112.9, 7.9}, {113.7, 9.0}, {115.8, 10.7}}},
}

// Drawing lays out the map.
func (m Map) Drawing(number NumberFormatter) *Drawing {
	d := &Drawing{Title: m.Title}
	var placed, rest []Area
	var all orb.MultiPoint
	for _, a := range m.Areas {
		switch {
		case a.Rings != nil && slices.ContainsFunc(archipelagos, func(s archipelago) bool { return s.code == a.Code }):
		case a.Rings != nil:
			placed, all = append(placed, a), append(all, slices.Concat(a.Rings...)...)
		case a.Point != orb.Point{}:
			placed, all = append(placed, a), append(all, a.Point)
		default:
			rest = append(rest, a)
		}
	}
	if slices.ContainsFunc(m.Areas, func(a Area) bool { return a.Rings != nil }) {
		m.outlines(d, placed, all.Bound())
	} else if placed != nil {
		to, height := fit(all.Bound(), 40, 18, width-80, 260)
		for _, a := range placed {
			m.point(d, a, to(a.Point))
		}
		d.height = height + 52
	}
	m.rows(d, rest)
	keys := m.Classes.keys(number)
	if slices.ContainsFunc(m.Areas, func(a Area) bool { return math.IsNaN(a.Value) }) {
		keys = append(keys, key{m.None, m.Classes.paint(math.NaN())})
	}
	d.legend(keys...)
	return d
}

// fit returns a projection from degrees into a box, and the height of the projected bounds.
func fit(b orb.Bound, x, y, w, h float64) (to func(orb.Point) orb.Point, height float64) {
	narrow := math.Cos(b.Center()[1] * math.Pi / 180)
	scale := min(w/max((b.Right()-b.Left())*narrow, 1e-4), h/max(b.Top()-b.Bottom(), 1e-4))
	return func(p orb.Point) orb.Point {
		return orb.Point{x + w/2 + (p[0]-b.Center()[0])*narrow*scale, y + (b.Top()-p[1])*scale}
	}, max(0, b.Top()-b.Bottom()) * scale
}

func (m Map) outlines(d *Drawing, areas []Area, b orb.Bound) {
	to, height := fit(b, 2, 2, width-4, 330)
	var marked [][]orb.Point
	for _, a := range areas {
		var paths [][]orb.Point
		for _, ring := range a.Rings {
			path := make([]orb.Point, len(ring))
			for i, p := range ring {
				path[i] = to(p)
			}
			paths = append(paths, path)
		}
		d.shapes = append(d.shapes, shape{m.Classes.paint(a.Value), paths, a.Tip, a.Href})
		if a.Marked {
			marked = paths
		}
		if len(paths) > 0 {
			d.labelOutline(a.Name, paths[0])
		}
	}
	if marked != nil {
		d.shapes = append(d.shapes, shape{Paint: pdf.Paint{Stroke: Vermilion, Width: 2}, paths: marked})
	}
	for i, s := range archipelagos {
		m.inset(d, s, width-145+73*float64(i), height+6)
	}
	d.height = height + 50
}

// labelOutline draws name inside ring if it fits.
func (d *Drawing) labelOutline(name string, ring orb.Ring) {
	const size = 8.5
	at, _ := planar.CentroidArea(ring)
	half := textWidth(name) * size / fontSize / 2.3
	if len(ring) > 3 && planar.RingContains(ring, orb.Point{at[0] - half, at[1]}) && planar.RingContains(ring, orb.Point{at[0] + half, at[1]}) {
		d.labels = append(d.labels, label{at[0], at[1] + 3, size, middle, name})
	}
}

// inset draws an archipelago in a box. It shades the whole box, because the islands are too small.
func (m Map) inset(d *Drawing, s archipelago, x, y float64) {
	d.box(pdf.Paint{Fill: white, Stroke: Grey, Width: .4}, x, y, 70, 40)
	if i := slices.IndexFunc(m.Areas, func(a Area) bool { return a.Code == s.code && a.Rings != nil }); i >= 0 {
		a, box := m.Areas[i], &d.shapes[len(d.shapes)-1]
		box.Paint, box.tip, box.href, s.islands = m.Classes.paint(a.Value), a.Tip, a.Href, nil
		for _, ring := range a.Rings {
			s.islands = append(s.islands, ring.Bound().Center())
		}
	}
	to, _ := fit(orb.MultiPoint(s.islands).Bound(), x+4, y+4, 62, 21)
	for _, p := range s.islands {
		d.path(pdf.Paint{Fill: Ink}, circle(to(p), .8)...)
	}
	d.labels = append(d.labels, label{x + 35, y + 36, 8, middle, s.name})
}

func (m Map) point(d *Drawing, a Area, at orb.Point) {
	largest := slices.MaxFunc(m.Areas, func(a, b Area) int { return cmp.Compare(a.Size, b.Size) }).Size
	radius, paint := max(5, 15*math.Sqrt(a.Size/max(largest, 1))), m.Classes.paint(a.Value)
	if a.Marked {
		paint.Stroke, paint.Width = Vermilion, 2
	}
	d.shapes = append(d.shapes, shape{paint, [][]orb.Point{circle(at, radius)}, a.Tip, a.Href})
	if name := []rune(a.Name); len(name) > 16 {
		a.Name = string(name[:15]) + "…"
	}
	d.labels = append(d.labels, label{at[0], at[1] + radius + 10, 8.5, middle, a.Name})
}

// rows draws the map areas that have no coordinates in rows below the map.
func (m Map) rows(d *Drawing, areas []Area) {
	const inRow = 4
	for row := range slices.Chunk(areas, inRow) {
		for i, a := range row {
			m.point(d, a, orb.Point{(float64(i) + .5) * width / inRow, d.height + 18})
		}
		d.height += 50
	}
}

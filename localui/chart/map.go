package chart

import (
	"cmp"
	"math"
	"slices"

	"github.com/paulmach/orb"

	"tramxa/appliance/lib/smallsort"
	"tramxa/appliance/reporting/geo"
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

	Text   string // the value as text, shown below Name
	Small  bool   // the value rests on few cases
	Absent bool   // the area has not joined; it is left blank and gets no label
	Merged bool   // Rings are those of several former areas, whose common borders are not drawn
	Stale  bool   // Rings may no longer be the area's border
}

// Map is a choropleth map: it shades each area by its value.
type Map struct {
	Title   string
	Areas   []Area
	Classes ColorScale
	// Legend texts for areas without a value, and for those that are Absent, Small or Stale.
	None, Absent, Small, Stale string
	// Width and Height bound the outlines, in units of about one pixel. Zero values fit a phone.
	Width, Height float64

	largest float64 // of the areas' sizes; set by Layout
}

var (
	absentPaint = pdf.Paint{Fill: white, Stroke: 0x98A0A8, Width: .5}
	hatchPaint  = pdf.Paint{Stroke: 0x56606A, Width: .45}
	stalePaint  = pdf.Paint{Stroke: Ink, Width: 1.3, Dash: 3}
)

func (m Map) paint(a Area) pdf.Paint {
	if a.Absent {
		return absentPaint
	}
	return m.Classes.paint(a.Value)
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
	d, _ := m.Layout(number)
	return d
}

// Layout is like Drawing, and also returns the number of areas that had no room for their names.
func (m Map) Layout(number NumberFormatter) (d *Drawing, unnamed int) {
	d = &Drawing{Title: m.Title, wide: m.Width, halo: true}
	var placed, rest []Area
	var all orb.MultiPoint
	for _, a := range m.Areas {
		m.largest = max(m.largest, a.Size)
		switch {
		case a.Rings != nil && slices.ContainsFunc(archipelagos, func(s archipelago) bool { return s.code == a.Code }):
		case a.Rings != nil:
			placed, all = append(placed, a), append(all, slices.Concat(a.Rings...)...)
		case a.Point != orb.Point{}:
			placed, all = append(placed, a), append(all, a.Point)
		case !a.Absent:
			rest = append(rest, a)
		}
	}
	if slices.ContainsFunc(m.Areas, func(a Area) bool { return a.Rings != nil }) {
		unnamed = m.outlines(d, placed, all.Bound())
	} else if placed != nil {
		to, height := fit(all.Bound(), 40, 40, d.width()-80, cmp.Or(m.Height, 330)-70)
		d.height = height + 86
		var sites []site
		for _, a := range placed {
			at := to(a.Point)
			sites = append(sites, site{Area: a, at: at, radius: m.point(d, a, at)})
		}
		unnamed = d.placeLabels(sites, m.labelSize(), nil)
	}
	m.rows(d, rest)
	d.legend(m.keys(number, slices.Concat(placed, rest))...)
	return d, unnamed
}

func (m Map) labelSize() float64 {
	if m.Width > width {
		return 12
	}
	return 9
}

// keys returns the legend: the classes, and the marks that occur in areas.
func (m Map) keys(number NumberFormatter, areas []Area) []key {
	keys := m.Classes.keys(number)
	add := func(k key, applies func(Area) bool) {
		if slices.ContainsFunc(areas, applies) {
			keys = append(keys, k)
		}
	}
	add(key{m.None, m.Classes.paint(math.NaN())}, func(a Area) bool { return math.IsNaN(a.Value) && !a.Absent })
	add(key{m.Absent, absentPaint}, func(a Area) bool { return a.Absent })
	add(key{m.Small, hatchPaint}, func(a Area) bool { return a.Small })
	add(key{m.Stale, stalePaint}, func(a Area) bool { return a.Stale })
	return keys
}

// fit returns a projection from degrees into a box, and the height of the projected bounds.
func fit(b orb.Bound, x, y, w, h float64) (to func(orb.Point) orb.Point, height float64) {
	narrow := math.Cos(b.Center()[1] * math.Pi / 180)
	scale := min(w/max((b.Right()-b.Left())*narrow, 1e-4), h/max(b.Top()-b.Bottom(), 1e-4))
	return func(p orb.Point) orb.Point {
		return orb.Point{x + w/2 + (p[0]-b.Center()[0])*narrow*scale, y + (b.Top()-p[1])*scale}
	}, max(0, b.Top()-b.Bottom()) * scale
}

// outlines draws the areas within the bounds b and returns the number of those that had no room for their names.
func (m Map) outlines(d *Drawing, areas []Area, b orb.Bound) int {
	to, height := fit(b, 2, 2, d.width()-4, cmp.Or(m.Height, 330))
	var sites []site
	var marks []shape
	// Merged areas come first, so that their thick stroke lies below their neighbors.
	smallsort.StableFunc(areas, func(a, b Area) int { return cmp.Compare(drawingOrder(a), drawingOrder(b)) })
	for _, a := range areas {
		if len(a.Rings) == 0 {
			continue
		}
		paths, rings := make([][]orb.Point, len(a.Rings)), make([]orb.Ring, len(a.Rings))
		for i, ring := range a.Rings {
			paths[i] = project(ring, to)
			rings[i] = paths[i]
		}
		paint := m.paint(a)
		if a.Merged { // the fill hides the strokes between the parts
			d.shapes = append(d.shapes, shape{Paint: pdf.Paint{Stroke: paint.Stroke, Width: 2}, paths: paths})
			paint.Stroke, paint.Width = paint.Fill, 1.2
		}
		d.shapes = append(d.shapes, shape{paint, paths, a.Tip, a.Href})
		if a.Small {
			d.hatch(paths)
		}
		if a.Stale {
			marks = append(marks, shape{Paint: stalePaint, paths: paths})
		}
		if a.Marked {
			marks = append(marks, shape{Paint: pdf.Paint{Stroke: Vermilion, Width: 2}, paths: paths})
		}
		sites = append(sites, site{Area: a, at: geo.Inside(rings), rings: rings, bound: orb.MultiPoint(slices.Concat(paths...)).Bound()})
	}
	d.shapes = append(d.shapes, marks...)

	// The insets go beside the land if that corner is empty, and otherwise below it.
	insets := orb.Bound{Min: orb.Point{d.width() - 145, height - 38}, Max: orb.Point{d.width() - 2, height + 2}}
	if insets.Min[1] < 0 || slices.ContainsFunc(sites, func(s site) bool { return s.bound.Pad(6).Intersects(insets) }) {
		insets.Min[1], insets.Max[1] = height+6, height+46
	}
	d.height = insets.Max[1] + 4
	for i, s := range archipelagos {
		m.inset(d, s, insets.Min[0]+73*float64(i), insets.Min[1])
	}
	return d.placeLabels(sites, m.labelSize(), []orb.Bound{insets})
}

// project returns the points of a ring in a drawing, without those that are too close to the previous one to be seen.
func project(ring orb.Ring, to func(orb.Point) orb.Point) (path []orb.Point) {
	const visible = .8
	for i, p := range ring {
		p = to(p)
		if n := len(path); n < 3 || i == len(ring)-1 || max(math.Abs(p[0]-path[n-1][0]), math.Abs(p[1]-path[n-1][1])) >= visible {
			path = append(path, p)
		}
	}
	return path
}

func drawingOrder(a Area) int {
	switch {
	case a.Merged:
		return 0
	case a.Absent:
		return 1
	}
	return 2
}

// hatch covers an area with diagonal lines.
func (d *Drawing) hatch(paths [][]orb.Point) {
	const gap = 7
	// In the sheared coordinates (x, x+y), the lines are horizontal.
	rings := make([]orb.Ring, len(paths))
	for i, path := range paths {
		rings[i] = make(orb.Ring, 0, len(path))
		for _, p := range path {
			rings[i] = append(rings[i], orb.Point{p[0], p[0] + p[1]})
		}
	}
	b, lines := orb.MultiPoint(slices.Concat(rings...)).Bound(), shape{Paint: hatchPaint}
	for y := math.Ceil(b.Min[1]/gap) * gap; y < b.Max[1]; y += gap {
		for xs := geo.Crossings(rings, y); len(xs) > 1; xs = xs[2:] {
			lines.paths = append(lines.paths, []orb.Point{{xs[0], y - xs[0]}, {xs[1], y - xs[1]}})
		}
	}
	if lines.paths != nil {
		d.shapes = append(d.shapes, lines)
	}
}

// inset draws an archipelago in a box. It shades the whole box, because the islands are too small.
func (m Map) inset(d *Drawing, s archipelago, x, y float64) {
	d.box(pdf.Paint{Fill: white, Stroke: Grey, Width: .4}, x, y, 70, 40)
	if i := slices.IndexFunc(m.Areas, func(a Area) bool { return a.Code == s.code && a.Rings != nil }); i >= 0 {
		a, box := m.Areas[i], &d.shapes[len(d.shapes)-1]
		box.Paint, box.tip, box.href, s.islands = m.paint(a), a.Tip, a.Href, nil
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

// point draws an area as a circle and returns its radius.
func (m Map) point(d *Drawing, a Area, at orb.Point) float64 {
	radius, paint := max(5, 15*math.Sqrt(a.Size/max(m.largest, 1))), m.paint(a)
	if a.Marked {
		paint.Stroke, paint.Width = Vermilion, 2
	}
	paths := [][]orb.Point{circle(at, radius)}
	d.shapes = append(d.shapes, shape{paint, paths, a.Tip, a.Href})
	if a.Small {
		d.hatch(paths)
	}
	return radius
}

// rows draws the map areas that have no coordinates in rows below the map.
func (m Map) rows(d *Drawing, areas []Area) {
	const letters = 16
	size := m.labelSize() - .5
	inRow := int(d.width() / (size * 10))
	for row := range slices.Chunk(areas, inRow) {
		for i, a := range row {
			at := orb.Point{(float64(i) + .5) * d.width() / float64(inRow), d.height + 18}
			if name := []rune(a.Name); len(name) > letters {
				a.Name = string(name[:letters-1]) + "…"
			}
			d.writeLines(orb.Point{at[0], at[1] + m.point(d, a, at) + 1}, size, a.lines())
		}
		d.height += 38 + 2*size*lineHeight
	}
}

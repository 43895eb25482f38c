package chart

import (
	"cmp"
	"math"
	"slices"

	"github.com/paulmach/orb"
	"github.com/paulmach/orb/planar"

	"tramxa/appliance/lib/smallsort"
	"tramxa/localui/printout/pdf"
)

const lineHeight = 1.2 // in font sizes

// A site is an area that needs a label, in the coordinates of the drawing.
type site struct {
	Area
	at     orb.Point
	radius float64    // of a circle, which the label must not cover
	rings  []orb.Ring // of an outline
	bound  orb.Bound  // of rings
}

func (a Area) lines() []string {
	return slices.DeleteFunc([]string{a.Name, a.Text}, func(s string) bool { return s == "" })
}

// labelBox returns the box of lines of text centered on p.
func labelBox(p orb.Point, size float64, lines []string) orb.Bound {
	var w float64
	for _, line := range lines {
		w = max(w, textWidth(line)*size/fontSize)
	}
	h := float64(len(lines)) * size * lineHeight
	return orb.Bound{Min: orb.Point{p[0] - w/2, p[1] - h/2}, Max: orb.Point{p[0] + w/2, p[1] + h/2}}
}

// writeLines writes centered lines of text below top.
func (d *Drawing) writeLines(top orb.Point, size float64, lines []string) {
	for i, line := range lines {
		d.labels = append(d.labels, label{top[0], top[1] + (float64(i)*lineHeight+.95)*size, size, middle, line})
	}
}

// A labeler places labels so that none overlaps another.
type labeler struct {
	*Drawing
	size  float64
	sites []site
	taken []orb.Bound
}

// placeLabels labels the sites that have joined, outside the boxes in taken, and returns the number of
// those that had no room for their names. Larger populations go first. Each name is tried on its area,
// and then beside it with a leader line; the remaining areas get only their values, if these fit.
func (d *Drawing) placeLabels(sites []site, size float64, taken []orb.Bound) (unnamed int) {
	sites = slices.DeleteFunc(sites, func(s site) bool { return s.Absent || len(s.lines()) == 0 })
	smallsort.StableFunc(sites, func(a, b site) int {
		switch {
		case a.Marked && !b.Marked:
			return -1
		case b.Marked && !a.Marked:
			return 1
		}
		return cmp.Compare(b.Size, a.Size)
	})
	l := labeler{d, size, sites, taken}
	for _, s := range sites {
		if s.radius > 0 {
			l.taken = append(l.taken, s.at.Bound().Pad(s.radius))
		}
	}
	rest := slices.DeleteFunc(slices.Clone(sites), func(s site) bool { return l.hides(s) && l.placeBeside(s) || l.placeOn(s, s.lines()) })
	rest = slices.DeleteFunc(rest, l.placeBeside)
	for _, s := range rest {
		if s.Text != "" {
			l.placeOn(s, []string{s.Text})
		}
	}
	return len(rest)
}

// hides reports whether the outline of s is so small that its label would cover it.
func (l *labeler) hides(s site) bool {
	return s.rings != nil && math.Abs(planar.Area(s.rings[0])) < math.Abs(planar.Area(labelBox(s.at, l.size, s.lines())))/2
}

// fits reports whether the label of s may take box: it must be inside the drawing, and cover neither
// another label nor the middle of another site.
func (l *labeler) fits(s site, box orb.Bound) bool {
	page := orb.Bound{Max: orb.Point{l.width(), l.height}}
	return page.Contains(box.Min) && page.Contains(box.Max) && !slices.ContainsFunc(l.taken, box.Pad(.5).Intersects) &&
		(s.Marked || !slices.ContainsFunc(l.sites, func(o site) bool { return o.at != s.at && box.Contains(o.at) }))
}

func (l *labeler) write(box orb.Bound, lines []string) {
	l.taken = append(l.taken, box)
	l.writeLines(orb.Point{box.Center()[0], box.Min[1]}, l.size, lines)
}

// placeOn tries to write lines with their middle inside an outline, or just below or above a circle.
func (l *labeler) placeOn(s site, lines []string) bool {
	h := float64(len(lines)) * l.size * lineHeight
	offsets := []orb.Point{{0, 0}, {0, -h / 3}, {0, h / 3}, {-h / 2, 0}, {h / 2, 0}, {0, -h * .7}, {0, h * .7}}
	if s.radius > 0 {
		offsets = []orb.Point{{0, s.radius + 1 + h/2}, {0, -s.radius - 1 - h/2}}
	}
	for i, o := range offsets {
		p := orb.Point{s.at[0] + o[0], s.at[1] + o[1]}
		inside := i == 0 || s.radius > 0 || planar.RingContains(s.rings[0], p)
		if box := labelBox(p, l.size, lines); inside && l.fits(s, box) {
			l.write(box, lines)
			return true
		}
	}
	return false
}

// placeBeside tries to write the label of s nearby, with a leader line that crosses no other label.
func (l *labeler) placeBeside(s site) bool {
	const directions = 16
	if slices.ContainsFunc(l.taken, func(b orb.Bound) bool { return s.radius == 0 && b.Contains(s.at) }) {
		return false
	}
	half := labelBox(orb.Point{}, l.size, s.lines()).Max
	for _, gap := range []float64{1, 2, 3.5, 5.5, 8} {
		for i := range directions {
			y, x := math.Sincos(2 * math.Pi * float64(i) / directions)
			reach := s.radius + gap*l.size
			end := orb.Point{s.at[0] + x*reach, s.at[1] + y*reach}
			edge := min(half[0]/math.Abs(x), half[1]/math.Abs(y)) // from the middle of the box to its border
			box := labelBox(orb.Point{end[0] + x*edge, end[1] + y*edge}, l.size, s.lines())
			if !l.fits(s, box) || l.covers(s, box) {
				continue
			}
			var leader []orb.Bound
			for r := s.radius * 1.5; r+2 < reach; r += 3 {
				leader = append(leader, orb.Point{s.at[0] + x*r, s.at[1] + y*r}.Bound())
			}
			around := s.at.Bound().Extend(end).Pad(1) // most boxes are far from the leader
			if slices.ContainsFunc(l.taken, func(b orb.Bound) bool { return around.Intersects(b) && slices.ContainsFunc(leader, b.Intersects) }) {
				continue
			}
			l.taken = append(l.taken, leader...)
			l.path(pdf.Paint{Stroke: Ink, Width: .6}, s.at, end)
			l.path(pdf.Paint{Fill: Ink}, circle(s.at, 1.2)...)
			l.write(box, s.lines())
			return true
		}
	}
	return false
}

// covers reports whether the middle of box lies on another site than s, for whose label it would be taken.
func (l *labeler) covers(s site, box orb.Bound) bool {
	return slices.ContainsFunc(l.sites, func(o site) bool {
		return o.at != s.at && o.rings != nil && o.bound.Contains(box.Center()) && planar.RingContains(o.rings[0], box.Center())
	})
}

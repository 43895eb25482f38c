// Package chart draws line charts, bar charts, population pyramids and maps. The same
// [Drawing] renders as SVG for a page and as vector graphics for a PDF.
//
// The SVG needs no script and no external resource. Series use the Okabe-Ito palette
// and also differ in dash, position or label, so color is never the only cue. Callers
// supply all text and number formatting.
//
// The package does not use github.com/go-analyze/charts. Version 0.6.4 adds 2.56 MB to
// the binary, and maps and PDF output would still need this code.
package chart

import (
	"cmp"
	"fmt"
	"html"
	"html/template"
	"math"
	"strconv"
	"strings"
	"unicode/utf8"

	"github.com/paulmach/orb"

	"tramxa/localui/printout/pdf"
)

// Colors for series, text and grid lines.
const (
	Blue      pdf.Colour = 0x0072B2
	Vermilion pdf.Colour = 0xD55E00
	Ink       pdf.Colour = 0x1C2630
	Grey      pdf.Colour = 0x6B7680
	paleBlue  pdf.Colour = 0xCFE4F2
	gridColor pdf.Colour = 0xDDDDDD
	white     pdf.Colour = 0xFFFFFF
)

// A drawing is as wide as a small phone's screen, so that its text is not scaled down there.
const (
	width    = 340
	fontSize = 11
)

// Drawing is a chart laid out as shapes and labels. The y axis points down.
type Drawing struct {
	Title  string // accessible name, for screen readers
	height float64
	wide   float64 // 0 for the default width
	halo   bool    // the labels lie on top of shapes
	shapes []shape
	labels []label
}

func (d *Drawing) width() float64 { return cmp.Or(d.wide, width) }

type shape struct {
	pdf.Paint
	paths     [][]orb.Point
	tip, href string
}

// anchor is a label's horizontal alignment: 0 for left, 0.5 for centered, 1 for right.
type anchor float64

const (
	left   anchor = 0
	middle anchor = .5
	right  anchor = 1
)

type label struct {
	x, y, size float64
	anchor     anchor
	text       string
}

func (d *Drawing) path(p pdf.Paint, points ...orb.Point) {
	d.shapes = append(d.shapes, shape{Paint: p, paths: [][]orb.Point{points}})
}

func (d *Drawing) box(p pdf.Paint, x, y, w, h float64) {
	d.path(p, orb.Point{x, y}, orb.Point{x + w, y}, orb.Point{x + w, y + h}, orb.Point{x, y + h}, orb.Point{x, y})
}

func (d *Drawing) text(x, y float64, a anchor, text string) {
	d.labels = append(d.labels, label{x, y, fontSize, a, text})
}

// textWidth estimates the width of text in the widest font that a browser may choose.
func textWidth(text string) float64 { return float64(utf8.RuneCountInString(text)) * fontSize * .6 }

// key is a legend entry. It is drawn as a box if it has a fill, and otherwise as a line.
type key struct {
	name  string
	paint pdf.Paint
}

func (d *Drawing) legend(keys ...key) {
	x := d.width()
	for _, k := range keys {
		if k.name == "" {
			continue
		}
		if x+20+textWidth(k.name) > d.width() {
			x, d.height = 1, d.height+17
		}
		y := d.height - 4
		if k.paint == hatchPaint {
			d.box(pdf.Paint{Fill: white, Stroke: Grey, Width: .4}, x, y-9, 16, 10)
			d.hatch(d.shapes[len(d.shapes)-1].paths)
		} else if k.paint == hollowPaint {
			d.path(k.paint, circle(orb.Point{x + 10, y - 4}, 3)...)
		} else if k.paint.Fill != 0 {
			d.box(k.paint, x, y-9, 16, 10)
		} else {
			d.path(k.paint, orb.Point{x, y - 4}, orb.Point{x + 16, y - 4})
		}
		d.text(x+20, y, left, k.name)
		x += 30 + textWidth(k.name)
	}
}

// DropTips removes the texts that a browser shows under the mouse pointer.
func (d *Drawing) DropTips() {
	for i := range d.shapes {
		d.shapes[i].tip = ""
	}
}

// SVG returns the drawing as inline SVG. Its links are not keyboard-focusable, so the
// page must offer the same links in a table.
func (d *Drawing) SVG() template.HTML {
	var b strings.Builder
	b.Grow(250*len(d.shapes) + 80*len(d.labels))
	fmt.Fprintf(&b, `<div role="figure" aria-label="%s"><svg class="chart" aria-hidden="true" viewBox="0 0 %.0f %.0f" font-size="%d" stroke-linejoin="round" fill-rule="evenodd">`,
		html.EscapeString(d.Title), d.width(), d.height, fontSize)
	for _, s := range d.shapes {
		s.svg(&b)
	}
	if d.halo {
		b.WriteString(`<g stroke="#fff" stroke-width="3.5" stroke-linejoin="round" paint-order="stroke">`)
	}
	anchors := map[anchor]string{middle: ` text-anchor="middle"`, right: ` text-anchor="end"`}
	for _, l := range d.labels {
		fmt.Fprintf(&b, `<text x="%.1f" y="%.1f"%s`, l.x, l.y, anchors[l.anchor])
		if l.size != fontSize {
			fmt.Fprintf(&b, ` font-size="%g"`, l.size)
		}
		fmt.Fprintf(&b, ">%s</text>", html.EscapeString(l.text))
	}
	if d.halo {
		b.WriteString("</g>")
	}
	b.WriteString("</svg></div>")
	return template.HTML(b.String())
}

func (s shape) svg(b *strings.Builder) {
	if s.href != "" {
		fmt.Fprintf(b, `<a href="%s" tabindex="-1">`, html.EscapeString(s.href))
		defer b.WriteString("</a>")
	}
	b.WriteString(`<path d="`)
	d := make([]byte, 0, 512)
	for _, path := range s.paths {
		var at [2]float64 // in tenths, so that the relative steps add up exactly
		for i, p := range path {
			if i < 2 {
				d = append(d, "Ml"[i])
			}
			for axis, v := range p {
				step := math.Round(v*10) - at[axis]
				at[axis] += step
				if step >= 0 && (i > 1 || axis > 0) {
					d = append(d, ' ')
				}
				d = appendTenths(d, int(step))
			}
		}
	}
	b.Write(d)
	fmt.Fprintf(b, `" fill="%s"`, css(s.Fill))
	if s.Stroke != 0 {
		fmt.Fprintf(b, ` stroke="%s" stroke-width="%g"`, css(s.Stroke), s.Width)
	}
	if s.Dash != 0 {
		fmt.Fprintf(b, ` stroke-dasharray="%g"`, s.Dash)
	}
	if s.tip+s.href == "" {
		b.WriteString(` pointer-events="none"`)
	}
	if s.tip == "" {
		b.WriteString("/>")
		return
	}
	fmt.Fprintf(b, "><title>%s</title></path>", html.EscapeString(s.tip))
}

// appendTenths appends n/10 in decimal.
func appendTenths(b []byte, n int) []byte {
	if n < 0 {
		b, n = append(b, '-'), -n
	}
	b = strconv.AppendInt(b, int64(n/10), 10)
	if n%10 != 0 {
		b = append(b, '.', byte('0'+n%10))
	}
	return b
}

func css(c pdf.Colour) string {
	if c == 0 {
		return "none"
	}
	return fmt.Sprintf("#%06x", c)
}

// Height returns the height of the drawing when it is scaled to the given width.
func (d *Drawing) Height(wide float64) float64 { return d.height * wide / d.width() }

// Draw draws d on a PDF canvas with its top left corner at (x, y), scaled to the given
// width in millimeters.
func (d *Drawing) Draw(c *pdf.Canvas, x, y, wide float64) {
	scale := wide / d.width()
	for _, s := range d.shapes {
		paths := make([][][2]float64, len(s.paths))
		for i, path := range s.paths {
			for _, p := range path {
				paths[i] = append(paths[i], [2]float64{x + p[0]*scale, y + p[1]*scale})
			}
		}
		s.Width, s.Dash = s.Width*scale, s.Dash*scale
		c.Path(s.Paint, paths)
	}
	for _, l := range d.labels {
		size := l.size * scale * 72 / 25.4
		c.Text(pdf.Regular, size, x+l.x*scale-float64(l.anchor)*pdf.Regular.Width(size, l.text), y+l.y*scale, l.text)
	}
}

package chart

import (
	"cmp"
	"math"
	"slices"

	"github.com/paulmach/orb"

	"tramxa/localui/printout/pdf"
)

// NumberFormatter formats v with the given number of decimals.
type NumberFormatter func(v float64, decimals int) string

// Line is one series of a line chart, with a value for each time. NaN marks a missing value.
type Line struct {
	Name   string
	Values []float64
	Colour pdf.Colour
	Dashed bool
}

// Lines is a line chart over time. Low and High, if set, are the edges of a shaded band.
type Lines struct {
	Title     string
	Times     []string
	Lines     []Line
	Band      string
	Low, High []float64
	FromZero  bool
	Whole     bool    // the values are counts, so ticks are integers
	Height    float64 // of the plot area; 0 for the default

	// Partial marks the times whose values cover only a part of the whole. They are drawn as hollow
	// points, with the legend text PartialName.
	Partial     []bool
	PartialName string

	// Breaks lists the indexes of the times that no line joins to the time before.
	Breaks []int
}

// axis is a value axis whose limits and step are round numbers.
type axis struct {
	low, high, step float64
	decimals        int
}

func axisOf(values []float64, whole bool) axis {
	values = slices.DeleteFunc(values, math.IsNaN)
	if len(values) == 0 {
		values = []float64{0}
	}
	low, high := slices.Min(values), slices.Max(values)
	if high-low < 1e-6 {
		high = low + 1
	}
	power := math.Pow(10, math.Floor(math.Log10((high-low)/5)))
	a := axis{step: 10 * power}
	for _, times := range []float64{5, 2, 1} {
		if (high-low)/(times*power) <= 5 {
			a.step = times * power
		}
	}
	if whole {
		a.step = max(a.step, 1)
	}
	a.low, a.high = math.Floor(low/a.step)*a.step, math.Ceil(high/a.step)*a.step
	a.decimals = max(0, int(-math.Floor(math.Log10(a.step)+1e-9)))
	return a
}

// fraction returns the position of v on the axis, from 0 to 1.
func (a axis) fraction(v float64) float64 { return (v - a.low) / (a.high - a.low) }

// plot is the plot area of a line chart.
type plot struct {
	axis
	left, right, top, height float64
	times                    int
	breaks                   []int
}

func (p plot) at(i int, v float64) orb.Point {
	return orb.Point{p.left + (float64(i)+.5)*(p.right-p.left)/float64(p.times), p.top + p.height*(1-p.fraction(v))}
}

// runs converts values to line segments, starting a new one after each missing value and at each break.
func (p plot) runs(values []float64) (runs [][]orb.Point) {
	for i, v := range values {
		if math.IsNaN(v) {
			continue
		}
		if i == 0 || math.IsNaN(values[i-1]) || slices.Contains(p.breaks, i) {
			runs = append(runs, nil)
		}
		runs[len(runs)-1] = append(runs[len(runs)-1], p.at(i, v))
	}
	return runs
}

// Drawing lays out the line chart.
func (c Lines) Drawing(number NumberFormatter) *Drawing {
	values := slices.Concat(c.Low, c.High)
	for _, l := range c.Lines {
		values = append(values, l.Values...)
	}
	if c.FromZero {
		values = append(values, 0)
	}
	p := plot{axis: axisOf(values, c.Whole), times: max(len(c.Times), 1), breaks: c.Breaks, right: width - 14, top: 8, height: cmp.Or(c.Height, 150)}
	p.left = max(textWidth(number(p.high, p.decimals)), textWidth(number(p.low, p.decimals))) + 8
	d := &Drawing{Title: c.Title, height: p.top + p.height + 22}
	band, lows := pdf.Paint{Fill: paleBlue, Stroke: paleBlue, Width: 2}, p.runs(c.Low)
	for i, high := range p.runs(c.High) {
		slices.Reverse(high)
		d.path(band, append(lows[i], high...)...)
	}
	d.grid(p, c.Times, number)
	var keys []key
	for _, l := range c.Lines {
		keys = append(keys, d.line(p, l))
	}
	if lows != nil {
		keys = append(keys, key{c.Band, band})
	}
	if d.markPartial(p, c) {
		keys = append(keys, key{c.PartialName, hollowPaint})
	}
	d.legend(keys...)
	return d
}

var hollowPaint = pdf.Paint{Fill: white, Stroke: Ink, Width: 1.1}

// markPartial draws a hollow point on each partial value, and reports whether there is any.
func (d *Drawing) markPartial(p plot, c Lines) (found bool) {
	for _, l := range c.Lines {
		for i, v := range l.Values {
			if i < len(c.Partial) && c.Partial[i] && !math.IsNaN(v) {
				d.path(hollowPaint, circle(p.at(i, v), 3)...)
				found = true
			}
		}
	}
	return found
}

func (d *Drawing) grid(p plot, times []string, number NumberFormatter) {
	for v := p.low; v < p.high+p.step/2; v += p.step {
		y := p.at(0, v)[1]
		d.path(pdf.Paint{Stroke: gridColor, Width: .7}, orb.Point{p.left, y}, orb.Point{width, y})
		d.text(p.left-4, y+4, right, number(v, p.decimals))
	}
	free := math.Inf(1)
	for i, time := range slices.Backward(times) {
		at, half := p.at(i, p.low), textWidth(time)/2
		if x := min(at[0], width-half-2); x+half < free && x > half {
			d.path(pdf.Paint{Stroke: Grey, Width: .7}, at, orb.Point{at[0], at[1] + 4})
			d.text(x, at[1]+16, middle, time)
			free = x - half - 10
		}
	}
}

func (d *Drawing) line(p plot, l Line) key {
	paint := pdf.Paint{Stroke: l.Colour, Width: 1.8}
	if l.Dashed {
		paint.Dash = 3
	}
	for _, run := range p.runs(l.Values) {
		d.path(paint, run...)
		for _, at := range run {
			if len(run) == 1 || len(run) <= 12 && !l.Dashed {
				d.path(pdf.Paint{Fill: l.Colour}, circle(at, 2.5)...)
			}
		}
	}
	return key{l.Name, paint}
}

func circle(at orb.Point, radius float64) (points []orb.Point) {
	corners := 8 + int(radius)
	points = make([]orb.Point, 0, corners+1)
	for i := range corners + 1 {
		sin, cos := math.Sincos(2 * math.Pi * float64(i) / float64(corners))
		points = append(points, orb.Point{at[0] + radius*cos, at[1] + radius*sin})
	}
	return points
}

package chart

import (
	"html/template"
	"math"
	"slices"
	"strings"

	"tramxa/localui/printout/pdf"
)

// Sparkline returns the SVG of a small line without axes, or "" for fewer than three values. NaN marks a
// missing value. The height spans at least a tenth of the largest value, so that a small change looks small.
func Sparkline(values []float64) template.HTML {
	known := slices.DeleteFunc(slices.Clone(values), math.IsNaN)
	if len(known) < 3 {
		return ""
	}
	low, high := slices.Min(known), slices.Max(known)
	margin := max(0, max(math.Abs(high)/10, 1e-6)-(high-low)) / 2
	p := plot{axis: axis{low: low - margin, high: high + margin}, times: len(values), right: 120, top: 3, height: 22}
	var b strings.Builder
	b.WriteString(`<svg class="spark" aria-hidden="true" viewBox="0 0 120 28" stroke-linejoin="round">`)
	runs := p.runs(values)
	shape{Paint: pdf.Paint{Stroke: Blue, Width: 1.6}, paths: runs}.svg(&b)
	last := runs[len(runs)-1]
	runs = append(runs[:0], circle(last[len(last)-1], 2.4))
	shape{Paint: pdf.Paint{Fill: Blue}, paths: runs}.svg(&b)
	return template.HTML(b.String() + "</svg>")
}

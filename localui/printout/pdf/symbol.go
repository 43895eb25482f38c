package pdf

// symbols holds the strokes of the symbols that the fonts lack, in tenths of an em
// to the right of and above the text origin.
var symbols = map[string][][][2]float64{
	"✓": {{{0.5, 3.5}, {3, 0.5}, {7.5, 7}}},
	"✕": {{{1, 0.5}, {7, 6.5}}, {{1, 6.5}, {7, 0.5}}},
	"⚠": {{{4, -0.5}, {9, -0.5}, {4, 8.5}, {-1, -0.5}, {4, -0.5}}, {{4, 5.5}, {4, 2.5}}, {{4, 1.6}, {4, 0.8}}},
	"▢": {{{4, 0}, {7.5, 0}, {7.5, 7}, {0.5, 7}, {0.5, 0}, {4, 0}}},
}

// Symbol draws ✓, ✕, ⚠ or ▢ as a path, over invisible text that can be searched and copied.
// It draws any other string as Text does.
func (c *Canvas) Symbol(size, x, y float64, s string) {
	strokes, ok := symbols[s]
	if !ok {
		c.Text(Regular, size, x, y, s)
		return
	}
	c.op("q 3 Tr")
	c.Text(Regular, size, x, y, s)
	c.op("Q")
	unit, paths := size/perMM/10, make([][][2]float64, len(strokes))
	for i, stroke := range strokes {
		for _, p := range stroke {
			paths[i] = append(paths[i], [2]float64{x + p[0]*unit, y - p[1]*unit})
		}
	}
	c.Path(Paint{Stroke: Black, Width: 0.8 * unit}, paths)
}

package pdf

import "fmt"

// Colour is an RGB color, 0xRRGGBB. The zero value means no color.
type Colour uint32

// Black is the darkest Colour that is not the zero value.
const Black Colour = 0x000001

// Paint is the style of a path. Dash is the length of dashes and gaps, or 0 for a solid line.
type Paint struct {
	Fill, Stroke Colour
	Width, Dash  float64
}

// Path strokes and fills polylines. It fills by the even-odd rule, so a path inside
// another is a hole.
func (c *Canvas) Path(p Paint, paths [][][2]float64) {
	c.op("q 1 j")
	c.colour(p.Fill, "rg")
	c.colour(p.Stroke, "RG")
	c.num(p.Width)
	c.op("w [")
	if p.Dash > 0 {
		c.num(p.Dash)
	}
	c.op("] 0 d")
	for _, path := range paths {
		op := "m"
		for _, at := range path {
			c.point(at[0], at[1])
			c.op(op)
			op = "l"
		}
	}
	switch {
	case p.Fill == 0:
		c.op("S Q")
	case p.Stroke == 0:
		c.op("f* Q")
	default:
		c.op("B* Q")
	}
}

// SetTextColour sets the color of the text that follows. The zero Colour restores black.
func (c *Canvas) SetTextColour(rgb Colour) { c.colour(rgb, "rg") }

func (c *Canvas) colour(rgb Colour, op string) {
	c.op(fmt.Sprintf("%.3f %.3f %.3f %s", float64(rgb>>16)/255, float64(rgb>>8&255)/255, float64(rgb&255)/255, op))
}

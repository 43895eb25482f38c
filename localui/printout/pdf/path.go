package pdf

import "fmt"

// Colour is 0xRRGGBB; 0 is none.
type Colour uint32

// Black is the darkest Colour that is not the zero value.
const Black Colour = 0x000001

// Paint says how a path looks. Dash is the length of dashes and gaps; 0: a full line.
type Paint struct {
	Fill, Stroke Colour
	Width, Dash  float64
}

// Path draws lines through points and fills what they enclose. A path inside another is a hole.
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

// SetTextColour sets the colour of the text that follows. The zero Colour restores black.
func (c *Canvas) SetTextColour(rgb Colour) { c.colour(rgb, "rg") }

func (c *Canvas) colour(rgb Colour, op string) {
	c.op(fmt.Sprintf("%.3f %.3f %.3f %s", float64(rgb>>16)/255, float64(rgb>>8&255)/255, float64(rgb&255)/255, op))
}

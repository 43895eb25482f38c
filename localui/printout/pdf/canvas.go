package pdf

import (
	"math"
	"strconv"
	"strings"
	"unicode"

	"golang.org/x/text/unicode/norm"
)

// perMM is points of 1/72 inch in a millimetre.
const perMM = 72 / 25.4

// Canvas is what is drawn on: a page or a stamp. Where lines cross, the later is
// on top.
type Canvas struct {
	doc    *Document
	height float64 // mm
	b      []byte  // operators of the page's language
	stamps []Stamp // used here
	lean   bool
}

// num writes a length in points.
func (c *Canvas) num(mm float64) {
	c.b = strconv.AppendFloat(c.b, math.Round(mm*perMM*100)/100, 'f', -1, 64)
	c.b = append(c.b, ' ')
}

func (c *Canvas) point(x, y float64) {
	c.num(x)
	c.num(c.height - y)
}

func (c *Canvas) op(s string) { c.b = append(append(c.b, s...), '\n') }

// Line draws a line of the given width.
func (c *Canvas) Line(x1, y1, x2, y2, width float64) {
	c.num(width)
	c.op("w")
	c.point(x1, y1)
	c.op("m")
	c.point(x2, y2)
	c.op("l S")
}

// Box draws the rim of a rectangle.
func (c *Canvas) Box(x, y, w, h, width float64) {
	c.num(width)
	c.op("w")
	c.point(x, y+h)
	c.num(w)
	c.num(h)
	c.op("re S")
}

// Text sets a line of text whose letters stand on y and begin at x.
func (c *Canvas) Text(f Face, size, x, y float64, text string) {
	if text == "" {
		return
	}
	c.op("BT")
	c.b = append(append(append(c.b, "/F"...), strconv.Itoa(int(f))...), ' ')
	c.b = append(strconv.AppendFloat(c.b, size, 'f', -1, 64), " Tf "...)
	if c.lean {
		c.b = append(c.b, "1 0 0.2 1 "...)
	}
	c.point(x, y)
	if c.lean {
		c.op("Tm")
	} else {
		c.op("Td")
	}
	c.b = append(c.b, '<')
	letters := []rune(c.composed(text))
	for i := 0; i < len(letters); i++ {
		end := i + 1
		for end < len(letters) && unicode.Is(unicode.Mn, letters[end]) {
			end++
		}
		if end == i+1 {
			c.glyph(f, letters[i])
			continue
		}
		c.marked(f, size, letters[i], letters[i+1:end])
		i = end - 1
	}
	c.op("> Tj ET")
}

// composed returns text in NFC: marks that are drawn separately do not stack above each other.
func (c *Canvas) composed(text string) string {
	if c.doc.Verbatim {
		return text
	}
	return norm.NFC.String(text)
}

// Slanted sets a text in leaning letters, which no face of its own has.
func (c *Canvas) Slanted(f Face, size, x, y float64, text string) {
	c.lean = true
	c.Text(f, size, x, y, text)
	c.lean = false
}

// marked sets a letter with marks of their own, in the middle of a text. It says
// what the whole is, so that a reader does not take the mark for another word.
func (c *Canvas) marked(f Face, size float64, letter rune, marks []rune) {
	font := faceFonts[f]()
	c.b = append(c.b, "> Tj /Span<</ActualText<FEFF"+hex16(string(letter)+string(marks))+">>>BDC <"...)
	c.glyph(f, letter)
	c.b = append(c.b, "> Tj "...)
	for _, mark := range marks {
		dx, dy := font.over(mark, letter)
		dx, width := dx*1000/font.em, font.width(font.glyph(mark))*1000/font.em
		c.b = strconv.AppendFloat(c.b, float64(dy)*size/float64(font.em), 'f', 2, 64)
		c.b = append(c.b, " Ts ["...)
		c.b = strconv.AppendInt(c.b, int64(-dx), 10)
		c.b = append(c.b, '<')
		c.glyph(f, mark)
		c.b = append(c.b, '>')
		c.b = strconv.AppendInt(c.b, int64(dx+width), 10)
		c.b = append(c.b, "] TJ 0 Ts "...)
	}
	c.b = append(c.b, "EMC <"...)
}

func (c *Canvas) glyph(f Face, r rune) {
	const digits = "0123456789ABCDEF"
	n := c.doc.fonts[f].number(r)
	c.b = append(c.b, digits[n>>12], digits[n>>8&15], digits[n>>4&15], digits[n&15])
}

// Right is Text that ends at x.
func (c *Canvas) Right(f Face, size, x, y float64, text string) {
	c.Text(f, size, x-f.Width(size, c.composed(text)), y, text)
}

// Center is Text with its middle at x.
func (c *Canvas) Center(f Face, size, x, y float64, text string) {
	c.Text(f, size, x-f.Width(size, c.composed(text))/2, y, text)
}

// Put sets a stamp on the canvas.
func (c *Canvas) Put(s Stamp) {
	c.stamps = append(c.stamps, s)
	c.b = append(c.b, "/S"...)
	c.b = strconv.AppendInt(c.b, int64(s), 10)
	c.op(" Do")
}

// Wrap breaks a text into lines of at most width millimetres, at spaces; a word
// that is longer is broken where it is full.
func Wrap(f Face, size, width float64, text string) []string {
	var lines []string
	line := ""
	for word := range strings.FieldsSeq(text) {
		if longer := line + " " + word; line != "" && f.Width(size, longer) <= width {
			line = longer
			continue
		}
		if line != "" {
			lines = append(lines, line)
		}
		for line = word; f.Width(size, line) > width; {
			n := 0
			for i := range line {
				if i > 0 && f.Width(size, line[:i]) > width {
					break
				}
				n = i
			}
			if n == 0 {
				break // not even one letter has room
			}
			lines, line = append(lines, line[:n]), line[n:]
		}
	}
	if line != "" {
		lines = append(lines, line)
	}
	return lines
}

package pdf

import (
	"math"
	"strconv"
	"strings"
	"unicode"

	"golang.org/x/text/unicode/norm"
)

// perMM is the number of points (1/72 inch) in a millimeter.
const perMM = 72 / 25.4

// Canvas is the drawing surface of a page or a [Stamp]. Later drawing covers earlier drawing.
type Canvas struct {
	doc     *Document
	height  float64 // mm
	b       []byte  // content stream
	stamps  []Stamp // stamps that the content refers to
	slanted bool
}

// num appends a length, converted to points.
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

// Box draws the outline of a rectangle with the given line width.
func (c *Canvas) Box(x, y, w, h, width float64) {
	c.num(width)
	c.op("w")
	c.point(x, y+h)
	c.num(w)
	c.num(h)
	c.op("re S")
}

// Text draws one line of text that starts at x, with its baseline at y.
func (c *Canvas) Text(f Face, size, x, y float64, text string) {
	if text == "" {
		return
	}
	c.op("BT")
	c.b = append(append(append(c.b, "/F"...), strconv.Itoa(int(f))...), ' ')
	c.b = append(strconv.AppendFloat(c.b, size, 'f', -1, 64), " Tf "...)
	if c.slanted {
		c.b = append(c.b, "1 0 0.2 1 "...)
	}
	c.point(x, y)
	if c.slanted {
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
		c.glyphWithMarks(f, size, letters[i], letters[i+1:end])
		i = end - 1
	}
	c.op("> Tj ET")
}

// composed returns text in NFC, because combining marks that are drawn separately do not stack.
func (c *Canvas) composed(text string) string {
	if c.doc.Verbatim {
		return text
	}
	return norm.NFC.String(text)
}

// TextSlanted is like [Canvas.Text] but skews the glyphs to imitate italics.
func (c *Canvas) TextSlanted(f Face, size, x, y float64, text string) {
	c.slanted = true
	c.Text(f, size, x, y, text)
	c.slanted = false
}

// glyphWithMarks draws a letter and its combining marks within a text object. It sets
// ActualText so that text extraction does not split the word at a mark.
func (c *Canvas) glyphWithMarks(f Face, size float64, letter rune, marks []rune) {
	font := faceFonts[f]()
	c.b = append(c.b, "> Tj /Span<</ActualText<FEFF"+hex16(string(letter)+string(marks))+">>>BDC <"...)
	c.glyph(f, letter)
	c.b = append(c.b, "> Tj "...)
	for _, mark := range marks {
		dx, dy := font.markOffset(mark, letter)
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

// TextRight is like [Canvas.Text] but right-aligns the text at x.
func (c *Canvas) TextRight(f Face, size, x, y float64, text string) {
	c.Text(f, size, x-f.Width(size, c.composed(text)), y, text)
}

// TextCentered is like [Canvas.Text] but centers the text on x.
func (c *Canvas) TextCentered(f Face, size, x, y float64, text string) {
	c.Text(f, size, x-f.Width(size, c.composed(text))/2, y, text)
}

// DrawStamp draws the reusable drawing s on the canvas.
func (c *Canvas) DrawStamp(s Stamp) {
	c.stamps = append(c.stamps, s)
	c.b = append(c.b, "/S"...)
	c.b = strconv.AppendInt(c.b, int64(s), 10)
	c.op(" Do")
}

// Wrap breaks text at spaces into lines of at most width millimeters. A word that is
// wider than a line is split.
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
				break // not even one character fits
			}
			lines, line = append(lines, line[:n]), line[n:]
		}
	}
	if line != "" {
		lines = append(lines, line)
	}
	return lines
}

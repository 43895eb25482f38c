package pdf

import (
	"sync"
	"unicode"

	"github.com/go-fonts/liberation/liberationserifbold"
	"github.com/go-fonts/liberation/liberationserifregular"
	"golang.org/x/text/unicode/norm"
)

// Face is one of the built-in faces. Both look like Times New Roman, in which
// Vietnamese forms are printed.
type Face int

// The faces.
const (
	Regular Face = iota
	Bold
	faces
)

var (
	faceNames = [faces]string{"LiberationSerif", "LiberationSerif-Bold"}
	faceFonts = [faces]func() *truetype{
		sync.OnceValue(func() *truetype { return readTrueType(liberationserifregular.TTF) }),
		sync.OnceValue(func() *truetype { return readTrueType(liberationserifbold.TTF) }),
	}
)

// Width is the width in millimetres of a text set in one line.
func (f Face) Width(size float64, text string) float64 {
	font, sum := faceFonts[f](), 0
	for _, r := range text {
		if !unicode.Is(unicode.Mn, r) {
			sum += font.width(font.glyph(r))
		}
	}
	return float64(sum) * size / float64(font.em) / perMM
}

// over tells how far the mark stands from its place behind the letter: the marks
// of a font are drawn for one small letter, and every letter has its own middle
// and height.
func (f *truetype) over(mark, letter rune) (dx, dy int) {
	left, _, right, top := f.box(f.glyph(letter))
	if base := []rune(norm.NFD.String(string(letter))); len(base) == 2 && base[1] == horn {
		left, _, right, top = f.box(f.glyph(base[0])) // the horn is no part of the middle
	}
	markLeft, _, markRight, _ := f.box(f.glyph(mark))
	_, _, _, low := f.box(f.glyph('x'))
	dx = (left+right)/2 - (markLeft+markRight)/2 - f.width(f.glyph(letter))
	if !below(mark) {
		dy = max(0, top-low)
	}
	return dx, dy
}

const horn = '\u031B'

// below reports whether a mark stands under its letter.
func below(mark rune) bool { return mark >= 0x0323 && mark <= 0x0333 }

package pdf

import (
	"sync"
	"unicode"

	"github.com/go-fonts/liberation/liberationserifbold"
	"github.com/go-fonts/liberation/liberationserifregular"
	"golang.org/x/text/unicode/norm"
)

// Face selects an embedded font. Both are Liberation Serif, which matches the Times New
// Roman of official Vietnamese forms.
type Face int

// The embedded fonts.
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

// Width returns the width in millimeters of text set on one line at the given size.
func (f Face) Width(size float64, text string) float64 {
	font, sum := faceFonts[f](), 0
	for _, r := range text {
		if !unicode.Is(unicode.Mn, r) {
			sum += font.width(font.glyph(r))
		}
	}
	return float64(sum) * size / float64(font.em) / perMM
}

// markOffset returns how far to move a combining mark from its default position so that
// it sits on letter. A font positions its marks for a lower-case letter of one width
// and height.
func (f *truetype) markOffset(mark, letter rune) (dx, dy int) {
	left, _, right, top := f.box(f.glyph(letter))
	if base := []rune(norm.NFD.String(string(letter))); len(base) == 2 && base[1] == horn {
		left, _, right, top = f.box(f.glyph(base[0])) // center the mark on the letter without its horn
	}
	markLeft, _, markRight, _ := f.box(f.glyph(mark))
	_, _, _, low := f.box(f.glyph('x'))
	dx = (left+right)/2 - (markLeft+markRight)/2 - f.width(f.glyph(letter))
	if !isBelow(mark) {
		dy = max(0, top-low)
	}
	return dx, dy
}

const horn = '\u031B'

// isBelow reports whether a combining mark goes under its letter.
func isBelow(mark rune) bool { return mark >= 0x0323 && mark <= 0x0333 }

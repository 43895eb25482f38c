package pdf

import (
	"fmt"
	"hash/crc32"
)

// subset is what a document uses of a face. Every letter has a number of its own,
// also where the font draws two alike, so that the text can be read back.
type subset struct {
	font    *truetype
	numbers map[rune]uint16
	letters []rune   // by number; 0 stands for what the font has not
	glyphs  []uint16 // by number
}

func newSubset(f *truetype) *subset {
	return &subset{font: f, numbers: make(map[rune]uint16), letters: []rune{0xFFFD}, glyphs: []uint16{0}}
}

func (s *subset) number(r rune) uint16 {
	n, ok := s.numbers[r]
	if !ok {
		n = uint16(len(s.letters))
		s.numbers[r] = n
		s.letters, s.glyphs = append(s.letters, r), append(s.glyphs, s.font.glyph(r))
	}
	return n
}

// tag tells subsets of one face apart, as the format wants: six capitals.
func (s *subset) tag() string {
	sum, tag := crc32.ChecksumIEEE([]byte(string(s.letters))), [6]byte{}
	for i := range tag {
		tag[i] = 'A' + byte(sum%26)
		sum /= 26
	}
	return string(tag[:])
}

// toText is the table from numbers back to letters, by which text is searched and
// copied.
func (s *subset) toText() []byte {
	b := []byte("/CIDInit/ProcSet findresource begin 12 dict begin begincmap/CIDSystemInfo<</Registry(Adobe)/Ordering(UCS)/Supplement 0>>def/CMapName/Adobe-Identity-UCS def/CMapType 2 def\n" +
		"1 begincodespacerange<0000><FFFF>endcodespacerange\n")
	const most = 100 // lines in one table
	for from := 0; from < len(s.letters); from += most {
		part := s.letters[from:min(from+most, len(s.letters))]
		b = fmt.Appendf(b, "%d beginbfchar\n", len(part))
		for i, r := range part {
			b = fmt.Appendf(b, "<%04X><%s>\n", from+i, hex16(string(r)))
		}
		b = append(b, "endbfchar\n"...)
	}
	return append(b, "endcmap CMapName currentdict/CMap defineresource pop end end"...)
}

package pdf

import (
	"fmt"
	"hash/crc32"
)

// subset tracks the characters of a font that a document uses. Each character gets its
// own number (CID), even if it shares a glyph, so that the text can be extracted.
type subset struct {
	font    *truetype
	numbers map[rune]uint16
	letters []rune   // indexed by CID; CID 0 is the missing glyph
	glyphs  []uint16 // indexed by CID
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

// tag returns the six upper-case letters with which PDF prefixes the name of a font subset.
func (s *subset) tag() string {
	sum, tag := crc32.ChecksumIEEE([]byte(string(s.letters))), [6]byte{}
	for i := range tag {
		tag[i] = 'A' + byte(sum%26)
		sum /= 26
	}
	return string(tag[:])
}

// toUnicode returns the CMap from CIDs to characters, which viewers need to search and
// copy text.
func (s *subset) toUnicode() []byte {
	b := []byte("/CIDInit/ProcSet findresource begin 12 dict begin begincmap/CIDSystemInfo<</Registry(Adobe)/Ordering(UCS)/Supplement 0>>def/CMapName/Adobe-Identity-UCS def/CMapType 2 def\n" +
		"1 begincodespacerange<0000><FFFF>endcodespacerange\n")
	const most = 100 // entries per bfchar block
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

package pdf

import (
	"encoding/binary"
	"slices"
)

// truetype is a font file. The files are built in: one that is damaged panics when
// it is first used, in any test.
type truetype struct {
	tables  map[string][]byte
	em      int      // units of a letter's square
	wide    int      // glyphs with a width of their own; the rest have the last one's
	glyphs  []uint32 // where each glyph begins in the table glyf, and the end
	letters []uint16 // the glyph of every letter of 16 bits; 0 none
}

func readTrueType(b []byte) *truetype {
	f := &truetype{tables: make(map[string][]byte), letters: make([]uint16, 1<<16)}
	for i := range int(u16(b, 4)) {
		entry := b[12+16*i:]
		at, size := u32(entry, 8), u32(entry, 12)
		f.tables[string(entry[:4])] = b[at : at+size]
	}
	f.em = int(u16(f.tables["head"], 18))
	f.wide = int(u16(f.tables["hhea"], 34))
	loca, long := f.tables["loca"], u16(f.tables["head"], 50) == 1
	for i := range int(u16(f.tables["maxp"], 4)) + 1 {
		if long {
			f.glyphs = append(f.glyphs, u32(loca, 4*i))
		} else {
			f.glyphs = append(f.glyphs, 2*uint32(u16(loca, 2*i)))
		}
	}
	f.readLetters()
	return f
}

// readLetters reads the table cmap in its format 4, which every font has.
func (f *truetype) readLetters() {
	cmap := f.tables["cmap"]
	for i := range int(u16(cmap, 2)) {
		t := cmap[u32(cmap, 4+8*i+4):]
		if u16(t, 0) != 4 {
			continue
		}
		n := int(u16(t, 6)) // twice the number of ranges
		ends, starts, deltas, offsets := t[14:], t[16+n:], t[16+2*n:], t[16+3*n:]
		for k := 0; k < n; k += 2 {
			for c := int(u16(starts, k)); c <= int(u16(ends, k)) && c < 0xFFFF; c++ {
				g := uint16(c)
				if o := int(u16(offsets, k)); o != 0 {
					if g = u16(offsets, k+o+2*(c-int(u16(starts, k)))); g == 0 {
						continue
					}
				}
				if g += u16(deltas, k); g != 0 {
					f.letters[c] = g
				}
			}
		}
		return
	}
	panic("pdf: a font without a table of letters")
}

// glyph is what draws a letter, 0 where the font has nothing.
func (f *truetype) glyph(r rune) uint16 {
	if r < 0 || int(r) >= len(f.letters) {
		return 0
	}
	return f.letters[r]
}

func (f *truetype) outline(g uint16) []byte {
	return f.tables["glyf"][f.glyphs[g]:f.glyphs[g+1]]
}

func (f *truetype) width(g uint16) int {
	return int(u16(f.tables["hmtx"], 4*min(int(g), f.wide-1)))
}

// box is the rectangle around a glyph; zeros for one without an outline.
func (f *truetype) box(g uint16) (left, bottom, right, top int) {
	o := f.outline(g)
	if len(o) == 0 {
		return 0, 0, 0, 0
	}
	return i16(o, 2), i16(o, 4), i16(o, 6), i16(o, 8)
}

// subset is a font file with these glyphs only, numbered from 0 in their order.
// The first must be the font's own first, for what is missing.
func (f *truetype) subset(glyphs []uint16) []byte {
	glyphs = slices.Clone(glyphs)
	var glyf, loca, hmtx []byte
	for i := 0; i < len(glyphs); i++ { // grows by the parts of composed glyphs
		g := glyphs[i]
		loca = binary.BigEndian.AppendUint32(loca, uint32(len(glyf)))
		glyf = append(glyf, f.outline(g)...)
		eachPart(glyf[len(glyf)-len(f.outline(g)):], func(part []byte) {
			at := slices.Index(glyphs, u16(part, 0))
			if at < 0 {
				at = len(glyphs)
				glyphs = append(glyphs, u16(part, 0))
			}
			binary.BigEndian.PutUint16(part, uint16(at))
		})
		for len(glyf)%4 != 0 {
			glyf = append(glyf, 0)
		}
		left, _, _, _ := f.box(g)
		hmtx = binary.BigEndian.AppendUint16(hmtx, uint16(f.width(g)))
		hmtx = binary.BigEndian.AppendUint16(hmtx, uint16(left))
	}
	loca = binary.BigEndian.AppendUint32(loca, uint32(len(glyf)))
	n := uint16(len(glyphs))
	head, hhea, maxp := slices.Clone(f.tables["head"]), slices.Clone(f.tables["hhea"]), slices.Clone(f.tables["maxp"])
	binary.BigEndian.PutUint32(head[8:], 0) // the sum over all, set below
	binary.BigEndian.PutUint16(head[50:], 1)
	binary.BigEndian.PutUint16(hhea[34:], n)
	binary.BigEndian.PutUint16(maxp[4:], n)
	out := fontFile([]fontTable{{"cvt ", f.tables["cvt "]}, {"fpgm", f.tables["fpgm"]}, {"glyf", glyf}, {"head", head},
		{"hhea", hhea}, {"hmtx", hmtx}, {"loca", loca}, {"maxp", maxp}, {"prep", f.tables["prep"]}})
	return out
}

// eachPart calls fn with the bytes of every reference that a composed glyph has to
// another one.
func eachPart(outline []byte, fn func(part []byte)) {
	const words, scale, more, two, four = 1, 8, 32, 64, 128
	if len(outline) == 0 || i16(outline, 0) >= 0 {
		return
	}
	for at := 10; ; {
		flags := u16(outline, at)
		fn(outline[at+2:])
		at += 6
		if flags&words != 0 {
			at += 2
		}
		switch {
		case flags&scale != 0:
			at += 2
		case flags&two != 0:
			at += 4
		case flags&four != 0:
			at += 8
		}
		if flags&more == 0 {
			return
		}
	}
}

type fontTable struct {
	name string
	data []byte
}

// fontFile puts tables, sorted by name, together.
func fontFile(tables []fontTable) []byte {
	tables = slices.DeleteFunc(tables, func(t fontTable) bool { return len(t.data) == 0 })
	power, log := 1, 0
	for power*2 <= len(tables) {
		power, log = power*2, log+1
	}
	out := []byte{0, 1, 0, 0}
	for _, n := range []int{len(tables), power * 16, log, (len(tables) - power) * 16} {
		out = binary.BigEndian.AppendUint16(out, uint16(n))
	}
	at, head := len(out)+16*len(tables), 0
	for _, t := range tables {
		if t.name == "head" {
			head = at
		}
		out = append(out, t.name...)
		for _, n := range []uint32{fontSum(t.data), uint32(at), uint32(len(t.data))} {
			out = binary.BigEndian.AppendUint32(out, n)
		}
		at += (len(t.data) + 3) &^ 3
	}
	for _, t := range tables {
		out = append(out, t.data...)
		for len(out)%4 != 0 {
			out = append(out, 0)
		}
	}
	binary.BigEndian.PutUint32(out[head+8:], 0xB1B0AFBA-fontSum(out))
	return out
}

func fontSum(b []byte) (sum uint32) {
	for len(b) >= 4 {
		sum, b = sum+u32(b, 0), b[4:]
	}
	var last [4]byte
	copy(last[:], b)
	return sum + u32(last[:], 0)
}

func u16(b []byte, at int) uint16 { return binary.BigEndian.Uint16(b[at:]) }
func i16(b []byte, at int) int    { return int(int16(u16(b, at))) }
func u32(b []byte, at int) uint32 { return binary.BigEndian.Uint32(b[at:]) }

package tablereader

import (
	"encoding/binary"
	"io"
	"math"
	"unicode/utf16"
)

// Record types of BIFF8, the format of Excel 97–2003 ([MS-XLS] 2.3).
const (
	recFormula    = 0x0006
	recEOF        = 0x000A
	recDate1904   = 0x0022
	recFilePass   = 0x002F
	recFont       = 0x0031
	recContinue   = 0x003C
	recColInfo    = 0x007D
	recBoundSheet = 0x0085
	recMulRK      = 0x00BD
	recRString    = 0x00D6
	recXF         = 0x00E0
	recMergeCells = 0x00E5
	recSST        = 0x00FC
	recLabelSST   = 0x00FD
	recNumber     = 0x0203
	recLabel      = 0x0204
	recBoolErr    = 0x0205
	recString     = 0x0207
	recRow        = 0x0208
	recArray      = 0x0221
	recTable      = 0x0236
	recRK         = 0x027E
	recFormat     = 0x041E
	recShrFmla    = 0x04BC
	recBOF        = 0x0809
)

// A record reads the fields of one XLS (BIFF) record and of the CONTINUE records after it. A read past
// the end sets err and returns zero.
type record struct {
	typ  int
	data []byte // unread part of the current fragment
	rest []byte // the stream after the current fragment
	err  error
}

func parseRecord(stream []byte) record {
	if len(stream) >= 4 {
		if end := 4 + int(binary.LittleEndian.Uint16(stream[2:])); end <= len(stream) {
			return record{typ: int(binary.LittleEndian.Uint16(stream)), data: stream[4:end], rest: stream[end:]}
		}
	}
	return record{err: io.ErrUnexpectedEOF}
}

// more reports whether unread bytes remain, moving on to a CONTINUE record if
// the current fragment is exhausted.
func (r *record) more() bool {
	for len(r.data) == 0 {
		next := parseRecord(r.rest)
		if next.typ != recContinue {
			return false
		}
		r.data, r.rest = next.data, next.rest
	}
	return true
}

func (r *record) uint8() int {
	if !r.more() {
		r.err = io.ErrUnexpectedEOF
		return 0
	}
	b := r.data[0]
	r.data = r.data[1:]
	return int(b)
}

func (r *record) uint16() int { return r.uint8() | r.uint8()<<8 }

func (r *record) uint32() uint32 { return uint32(r.uint16()) | uint32(r.uint16())<<16 }

func (r *record) uint64() uint64 { return uint64(r.uint32()) | uint64(r.uint32())<<32 }

func (r *record) skip(n uint32) {
	for n > 0 {
		if !r.more() {
			r.err = io.ErrUnexpectedEOF
			return
		}
		step := min(n, uint32(len(r.data)))
		r.data, n = r.data[step:], n-step
	}
}

// rk reads a number in RK, the 30-bit number encoding of XLS files.
func (r *record) rk() float64 {
	v := r.uint32()
	n := math.Float64frombits(uint64(v&^3) << 32)
	if v&2 != 0 {
		n = float64(int32(v) >> 2)
	}
	if v&1 != 0 {
		n /= 100
	}
	return n
}

// Flag bits that precede the characters of an XLS string.
const (
	wideChars    = 1 << 0 // two bytes per character, not one
	hasPhonetics = 1 << 2
	hasRuns      = 1 << 3
)

// chars reads n UTF-16 code units. A fragment that starts within the characters
// begins with new flags, so the width may change in the middle of a string.
func (r *record) chars(n, flags int) []uint16 {
	units := make([]uint16, 0, min(n, len(r.data)))
	for len(units) < n && r.err == nil {
		switch {
		case len(r.data) == 0:
			flags = r.uint8()
		case flags&wideChars == 0:
			units = append(units, uint16(r.uint8()))
		case len(r.data) == 1:
			r.err = io.ErrUnexpectedEOF
		default:
			units = append(units, uint16(r.uint16()))
		}
	}
	return units
}

// text reads an unformatted XLS string of n characters, preceded by its flag byte.
func (r *record) text(n int) string {
	if n == 0 {
		return "" // some programs omit the flags
	}
	return tidy(string(utf16.Decode(r.chars(n, r.uint8()))))
}

package journal

import (
	"bytes"
	"encoding/binary"
	"hash/crc32"
)

// This file classifies the bytes after a segment's last valid frame as nothing, a seal, a torn
// write, or damage.
//
// A power cut can tear only the last frame, because each frame is written after the previous
// one was synced. Segments are new, preallocated files, so unwritten bytes are zero: a torn
// frame has some zero sectors, or is a prefix followed by zeros. Any other mismatch arose
// later, and is damage even at the very end of the file.

// An ending says what follows a segment's last valid frame: nothing, a seal, a torn write or damage.
type ending uint8

const (
	endClean  ending = iota // zeros or the end of the file
	endSealed               // a trailer
	endTorn                 // an unfinished frame or trailer
	endBad                  // damage
)

// maxCandidates limits how many possible frames resync checks when it searches past damaged bytes.
const maxCandidates = 256

// classifyEnd reports whether the bytes at off, where record next was expected, are zeros, a seal, a
// torn write or damage.
func classifyEnd(seg []byte, off int, next Seq) (ending, trailer) {
	if allZero(seg[off:]) {
		return endClean, trailer{}
	}
	if t, err := parseTrailer(seg, off); err == nil && t.last+1 == next && allZero(seg[off+trailerLen:]) {
		return endSealed, t
	}
	if _, _, found := resync(seg, off, next); !found && isTorn(seg, off, next) {
		return endTorn, trailer{}
	}
	return endBad, trailer{}
}

// resync finds the first valid frame or trailer at or after off that can follow the records
// before next. first is the frame's first sequence, or the trailer's last sequence plus one.
func resync(seg []byte, off int, next Seq) (at int, first Seq, found bool) {
	for tried := 0; tried < maxCandidates; off++ {
		i := bytes.Index(seg[off:], []byte("TX"))
		if i < 0 {
			break
		}
		off += i
		if f, err := parseFrameHeader(seg, off); err == nil && f.first >= next {
			tried++
			if _, err := parseFrame(seg, off); err == nil {
				return off, f.first, true
			}
		}
		if t, err := parseTrailer(seg, off); err == nil && t.last+1 >= next {
			return off, t.last + 1, true
		}
	}
	return 0, 0, false
}

// isTorn reports whether the invalid bytes at off are a write that a power cut interrupted.
func isTorn(seg []byte, off int, next Seq) bool {
	f, err := parseFrameHeader(seg, off)
	if err == nil {
		// The header's sector was written, so only later sectors can be missing.
		body := f.off + frameHeaderLen
		return f.first == next && isPartialWrite(seg, body, f.end(), roundUp(body, sectorLen))
	}
	if looksLikeTrailer(seg, off, next) && isPartialWrite(seg, off, off+trailerLen, off) {
		return true
	}
	return isPartialWrite(seg, off, off+frameHeaderLen, off)
}

// looksLikeTrailer reports whether the bytes at off are a trailer, possibly with a flipped bit,
// rather than a frame.
func looksLikeTrailer(seg []byte, off int, next Seq) bool {
	rest := seg[off:]
	if bytes.HasPrefix(rest, []byte(trailerMarker)) {
		return true
	}
	return len(rest) == trailerLen && Seq(binary.BigEndian.Uint64(rest[4:]))+1 == next
}

// isPartialWrite reports whether seg[a:b], which ends with its 4-byte checksum, was only partly
// written: either its part of some sector at or after offset sectors is all zero, or the write
// ended early. Bytes beyond the file count as zero.
func isPartialWrite(seg []byte, a, b, sectors int) bool {
	for p := sectors; p < b; {
		q := min(roundUp(p+1, sectorLen), b)
		if zeroIn(seg, p, q) && (q < b || zerosAreUnwritten(seg, a, b, q-p)) {
			return true
		}
		p = q
	}
	z := b
	for z > a && zeroIn(seg, z-1, z) {
		z--
	}
	return z < b && zeroIn(seg, b, len(seg)) && zerosAreUnwritten(seg, a, b, b-z)
}

// zerosAreUnwritten reports whether the trailing zeros of seg[a:b] are unwritten bytes, not
// part of a checksum that happens to end in zeros. If there are fewer than four, the remaining
// checksum bytes must match the data.
func zerosAreUnwritten(seg []byte, a, b, zeros int) bool {
	if zeros >= crcLen {
		return true
	}
	if b-zeros > len(seg) {
		return false
	}
	want := binary.BigEndian.AppendUint32(nil, crc32.Checksum(seg[a:b-crcLen], castagnoli))
	written := crcLen - zeros
	return bytes.Equal(want[:written], seg[b-crcLen:b-zeros]) && !allZero(want[written:])
}

func roundUp(n, step int) int { return (n + step - 1) / step * step }

// zeroIn reports whether seg[a:b] is all zero. Bytes beyond seg count as zero.
func zeroIn(seg []byte, a, b int) bool {
	b = min(b, len(seg))
	return a >= b || allZero(seg[a:b])
}

func allZero(b []byte) bool {
	for len(b) >= 8 {
		if binary.LittleEndian.Uint64(b) != 0 {
			return false
		}
		b = b[8:]
	}
	for _, c := range b {
		if c != 0 {
			return false
		}
	}
	return true
}

func contentEnd(seg []byte) int {
	n := len(seg)
	for n >= 8 && binary.LittleEndian.Uint64(seg[n-8:]) == 0 {
		n -= 8
	}
	for n > 0 && seg[n-1] == 0 {
		n--
	}
	return n
}

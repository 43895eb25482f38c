// Package leaktest looks for words that should stand in no file: tests use it to see
// that a station's disk says nothing of persons. It looks at bytes as they are and at
// what only packing hides: zstd, gzip and snappy from any place of a file on.
package leaktest

import (
	"bytes"
	"compress/gzip"
	"encoding/binary"
	"errors"
	"io"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/klauspost/compress/zstd"
)

// What is unpacked from one place: more is cut off, less is chance.
const (
	mostUnpacked  = 4 << 20
	leastUnpacked = 64
)

// In returns the files below dir in which words stand, each as file: word; packed ones
// only until the first is found. A file that goes away meanwhile is passed over.
func In(dir string, words ...string) (found []string, err error) {
	z, err := zstd.NewReader(nil, zstd.WithDecoderConcurrency(1), zstd.WithDecoderMaxMemory(64<<20))
	if err != nil {
		return nil, err
	}
	defer z.Close()
	l := look{words: words, z: z}
	err = filepath.WalkDir(dir, func(name string, e fs.DirEntry, err error) error {
		if err == nil && !e.Type().IsRegular() {
			return nil
		}
		var b []byte
		if err == nil {
			b, err = os.ReadFile(name)
		}
		if errors.Is(err, fs.ErrNotExist) {
			return nil
		}
		for _, word := range words {
			if err == nil && bytes.Contains(b, []byte(word)) {
				found = append(found, name+": "+word)
			}
		}
		if err == nil && len(found) == 0 {
			found = l.packed(name, bytes.TrimRight(b, "\x00")) // databases keep room behind what they wrote
		}
		return err
	})
	return found, err
}

// look is one search.
type look struct {
	words []string
	z     *zstd.Decoder
	plain []byte
}

// packed returns the words of the first packed piece of b that has any.
func (l *look) packed(name string, b []byte) (found []string) {
	for at := range b {
		var plain []byte
		switch rest := b[at:]; {
		case bytes.HasPrefix(rest, []byte{0x28, 0xb5, 0x2f, 0xfd}):
			if l.z.Reset(bytes.NewReader(rest)) == nil {
				plain, _ = io.ReadAll(io.LimitReader(l.z, mostUnpacked)) // what comes before an error counts too
			}
		case bytes.HasPrefix(rest, []byte{0x1f, 0x8b, 8}):
			if r, err := gzip.NewReader(bytes.NewReader(rest)); err == nil {
				plain, _ = io.ReadAll(io.LimitReader(r, mostUnpacked))
			}
		default:
			l.plain = unsnap(l.plain[:0], rest)
			plain = l.plain
		}
		if len(plain) < leastUnpacked {
			continue
		}
		for _, word := range l.words {
			if bytes.Contains(plain, []byte(word)) {
				found = append(found, name+": "+word)
			}
		}
		if len(found) > 0 {
			return found
		}
	}
	return nil
}

// unsnap appends to out a snappy block unpacked as far as it makes sense. Its end need
// not be known, as it must for a real decoder.
func unsnap(out, b []byte) []byte {
	size, n := binary.Uvarint(b)
	if n <= 0 || size < leastUnpacked || size > mostUnpacked || len(b) == n || b[n]&3 != 0 { // it begins with a literal
		return out
	}
	for b = b[n:]; len(b) > 0 && uint64(len(out)) < size; {
		tag, length, offset, head := b[0], int(b[0]>>2)+1, 0, 1
		switch {
		case tag&3 == 0 && length > 60: // a literal whose length follows
			if head += length - 60; len(b) < head {
				return out
			}
			var long [4]byte
			copy(long[:], b[1:head])
			length = int(binary.LittleEndian.Uint32(long[:])) + 1
		case tag&3 == 1 && len(b) > 1:
			length, offset, head = int(tag>>2)&7+4, int(tag>>5)<<8|int(b[1]), 2
		case tag&3 == 2 && len(b) > 2:
			offset, head = int(binary.LittleEndian.Uint16(b[1:])), 3
		case tag&3 != 0:
			return out
		}
		b = b[head:]
		if tag&3 == 0 {
			if length > len(b) {
				return out
			}
			out, b = append(out, b[:length]...), b[length:]
			continue
		}
		if offset == 0 || offset > len(out) {
			return out
		}
		for range length { // it may overlap itself
			out = append(out, out[len(out)-offset])
		}
	}
	return out
}

package fsm

import (
	"bytes"
	"encoding/binary"
	"hash/crc32"
)

// HasChecksum reports whether b is an encoded command, of any version, with a valid checksum.
func HasChecksum(b []byte) bool {
	end := len(b) - crcLen
	return end >= 2 && crc32.Checksum(b[:end], castagnoli) == binary.BigEndian.Uint32(b[end:])
}

// Rows calls fn for every replicated row and verifies their checksum. kind is "register", "table/" and
// the table's letter, or "shelf/" and the name of a document collection. key and value are valid only
// during the call.
func (v *View) Rows(fn func(kind string, key, value []byte) error) error {
	return v.all(func(key, value []byte) error {
		kind := "register"
		if name, ok := bytes.CutPrefix(key, stateKey(tableDocument)); ok {
			shelf, _, _ := bytes.Cut(name, []byte("/"))
			kind = "shelf/" + string(shelf)
		} else if key[0] == spaceState {
			kind = "table/" + string(key[1:2])
		}
		return fn(kind, key, value)
	})
}

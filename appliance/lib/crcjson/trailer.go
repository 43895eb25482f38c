package crcjson

import (
	"bytes"
	"encoding/json"
	"errors"
	"hash/crc32"
)

// trailerLen is the length of a white space checksum: a newline, one character per bit and a newline.
const trailerLen = 34

// AppendWhitespaceChecksum appends the CRC32C of the JSON text b as a line of white space: a space
// for each 0 bit and a tab for each 1 bit. It is for files that earlier releases read as
// plain JSON and must still read after a rollback.
func AppendWhitespaceChecksum(b []byte) []byte {
	sum := crc32.Checksum(b, castagnoli)
	b = append(b, '\n')
	for i := 31; i >= 0; i-- {
		b = append(b, " \t"[sum>>i&1])
	}
	return append(b, '\n')
}

// CheckJSON returns an error unless b is valid JSON that matches its white space checksum, if it has one.
func CheckJSON(b []byte) error {
	if !json.Valid(b) {
		return errors.New("not valid JSON")
	}
	n := len(b) - trailerLen
	if n < 0 || len(bytes.TrimSpace(b[n:])) > 0 {
		return nil
	}
	if !bytes.Equal(b, AppendWhitespaceChecksum(b[:n:n])) {
		return errors.New("checksum mismatch")
	}
	return nil
}

package crcjson

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"hash/crc32"

	"tramxa/appliance/lib/strictjson"
)

const (
	sumLine = "crc32c %08x\n"
	sumLen  = len("crc32c 00000000\n")
)

var castagnoli = crc32.MakeTable(crc32.Castagnoli)

// Encode returns v as indented JSON followed by a checksum line.
func Encode(v any) ([]byte, error) {
	b, err := json.MarshalIndent(v, "", "  ")
	if err != nil {
		return nil, err
	}
	return AppendChecksum(append(b, '\n')), nil
}

// AppendChecksum appends the checksum line to b, which must end in a newline. It is for callers
// that encode the body themselves.
func AppendChecksum(b []byte) []byte {
	return fmt.Appendf(b, sumLine, crc32.Checksum(b, castagnoli))
}

// Body verifies the checksum line of b and returns the bytes before it.
func Body(b []byte) ([]byte, error) {
	if len(b) < sumLen {
		return nil, fmt.Errorf("%d bytes", len(b))
	}
	body, sum := b[:len(b)-sumLen], b[len(b)-sumLen:]
	if !bytes.Equal(sum, fmt.Appendf(nil, sumLine, crc32.Checksum(body, castagnoli))) {
		return nil, errors.New("checksum mismatch")
	}
	return body, nil
}

// Decode verifies the checksum of b and unmarshals the JSON into v. It rejects unknown fields
// and trailing data.
func Decode(b []byte, v any) error {
	body, err := Body(b)
	if err != nil {
		return err
	}
	return strictjson.Unmarshal(body, v)
}

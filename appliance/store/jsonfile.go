package store

import (
	"encoding/json"
	"errors"
	"fmt"
	"hash/crc32"

	"tramxa/appliance/journal"
	"tramxa/appliance/lib/crcjson"
)

// Small files (keys, clean marker, cursor, manifest) are JSON with a checksum; see package crcjson.

const maxSmallFile = 4 << 20

var castagnoli = crc32.MakeTable(crc32.Castagnoli)

var errBadFile = errors.New("file is damaged or has an unknown format")

// EncodeJSON returns v as JSON with a checksum trailer, the format of the store's small files.
func EncodeJSON(v any) ([]byte, error) { return encodeJSON(v) }

// DecodeJSON verifies the output of EncodeJSON and strictly decodes it into v.
func DecodeJSON(b []byte, v any) error { return decodeJSON(b, v) }

func encodeJSON(v any) ([]byte, error) { return crcjson.Encode(v) }

func decodeJSON(b []byte, v any) error {
	if err := crcjson.Decode(b, v); err != nil {
		return fmt.Errorf("%w: %w", errBadFile, err)
	}
	return nil
}

// CheckFileVersion returns an error that wraps journal.ErrNewer if b is intact output of
// EncodeJSON with a version above known. It returns nil for any other input.
func CheckFileVersion(b []byte, known int) error {
	body, err := crcjson.Body(b)
	if err != nil {
		return nil
	}
	return checkJSONVersion(body, known)
}

// checkJSONVersion is like CheckFileVersion for JSON without a checksum.
func checkJSONVersion(body []byte, known int) error {
	var v struct {
		Version int `json:"version"`
	}
	if json.Unmarshal(body, &v) != nil || v.Version <= known {
		return nil
	}
	return fmt.Errorf("%w: version %d, this program supports %d", journal.ErrNewer, v.Version, known)
}

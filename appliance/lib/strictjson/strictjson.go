// Package strictjson decodes JSON that must match a Go type exactly.
package strictjson

import (
	"bytes"
	"encoding/json"
	"errors"
	"io"
)

// Unmarshal is like [json.Unmarshal], but it also rejects unknown fields. Only white space may
// follow the value.
func Unmarshal(data []byte, v any) error {
	d := json.NewDecoder(bytes.NewReader(data))
	d.DisallowUnknownFields()
	if err := d.Decode(v); err != nil {
		return err
	}
	if _, err := d.Token(); err != io.EOF { // Decoder.More would miss an extra closing bracket
		return errors.New("trailing data after the JSON value")
	}
	return nil
}

package update

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
)

// Documents are JSON in exactly one encoding, the one that canonical writes. Accepting only
// that encoding rules out unknown or duplicate fields, names in another case, and ignored
// bytes.

// ErrFormat is wrapped by every error about a malformed, damaged or truncated document or bundle.
var ErrFormat = errors.New("not a valid update document")

func canonical(v any) ([]byte, error) {
	var b bytes.Buffer
	enc := json.NewEncoder(&b)
	enc.SetEscapeHTML(false)
	enc.SetIndent("", " ")
	if err := enc.Encode(v); err != nil {
		return nil, err
	}
	return b.Bytes(), nil
}

// decode decodes canonical JSON of at most max bytes into v.
func decode(what string, b []byte, max int, v any) error {
	if len(b) > max {
		return fmt.Errorf("%w: %s has %d bytes, the limit is %d", ErrFormat, what, len(b), max)
	}
	d := json.NewDecoder(bytes.NewReader(b))
	d.DisallowUnknownFields()
	if err := d.Decode(v); err != nil {
		return fmt.Errorf("%w: %s: %w", ErrFormat, what, err)
	}
	if _, err := d.Token(); !errors.Is(err, io.EOF) {
		return fmt.Errorf("%w: %s contains more than one JSON value", ErrFormat, what)
	}
	again, err := canonical(v)
	if err != nil {
		return fmt.Errorf("%w: %s: %w", ErrFormat, what, err)
	}
	if !bytes.Equal(b, again) {
		return fmt.Errorf("%w: %s is not in canonical form", ErrFormat, what)
	}
	return nil
}

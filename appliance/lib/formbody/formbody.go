// Package formbody carries binary data in a request body that web application firewalls accept.
//
// The OWASP Core Rule Set refuses application/octet-stream, and searches the fields of forms and JSON
// for short patterns that encrypted data contains by chance. The body is therefore a multipart form
// with one file, and the file has only letters, digits, "-" and "_": the version "1", then the data
// as unpadded base64url.
package formbody

import (
	"bytes"
	"encoding/base64"
	"errors"
	"io"
	"strings"

	"tramxa/appliance/lib/bounded"
)

// ContentType is the Content-Type of an encoded body.
const ContentType = "multipart/form-data; boundary=tramxa.1"

// The boundary has a dot, so the data cannot contain it. The version keeps the line from starting with "--".
const (
	head = "--tramxa.1\r\nContent-Disposition: form-data; name=\"f\"; filename=\"f\"\r\n\r\n1"
	tail = "\r\n--tramxa.1--\r\n"
)

// ErrFormat means that a body of the type ContentType was not written by Encode.
var ErrFormat = errors.New("malformed form body")

// Encode returns the body that carries data.
func Encode(data []byte) []byte {
	return append(base64.RawURLEncoding.AppendEncode([]byte(head), data), tail...)
}

// isForm ignores the type's parameters, because a proxy may reformat them.
func isForm(contentType string) bool { return strings.HasPrefix(contentType, "multipart/form-data") }

// Size returns the length of a body of the given type that carries n bytes.
func Size(contentType string, n int64) int64 {
	if !isForm(contentType) {
		return n
	}
	return int64(len(head) + base64.RawURLEncoding.EncodedLen(int(n)) + len(tail))
}

// Read returns the data in a body, or a bounded.LimitError if there are more than limit bytes.
// A body of another type than ContentType is the data itself, as older clients send it.
func Read(body io.Reader, contentType string, limit int64) ([]byte, error) {
	b, err := bounded.ReadAll(body, Size(contentType, limit), bounded.LimitError(limit))
	if err != nil || !isForm(contentType) {
		return b, err
	}
	b, begins := bytes.CutPrefix(b, []byte(head))
	b, ends := bytes.CutSuffix(b, []byte(tail))
	data, err := base64.RawURLEncoding.AppendDecode(nil, b)
	if !begins || !ends || err != nil {
		return nil, ErrFormat
	}
	return data, nil
}

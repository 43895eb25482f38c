package pagekit

import (
	"bytes"
	"compress/gzip"
	"encoding/base64"
	"errors"
	"fmt"
	"io"
	"net/http"
	"strings"

	"tramxa/appliance/lib/bounded"
	"tramxa/appliance/reporting/circular"
)

// ReadUpload reads up to limit+1 bytes of the file in the form field "tep". It returns nil if there is
// no file.
func ReadUpload(r *http.Request, limit int64) ([]byte, error) {
	parts, err := r.MultipartReader()
	if err != nil {
		return nil, nil // an intervening login dropped the file
	}
	for {
		part, err := parts.NextPart()
		if err != nil {
			return nil, nil
		}
		if part.FormName() == "tep" && part.FileName() != "" {
			return io.ReadAll(io.LimitReader(part, limit+1))
		}
	}
}

// EncodeHiddenFile compresses and encodes a file for a hidden form field.
func EncodeHiddenFile(file []byte) string {
	var b bytes.Buffer
	z := gzip.NewWriter(&b)
	_, err := z.Write(file)
	if err = errors.Join(err, z.Close()); err != nil {
		panic(err) // writing to a buffer cannot fail
	}
	return base64.RawURLEncoding.EncodeToString(b.Bytes())
}

// DecodeHiddenFile reverses EncodeHiddenFile. It rejects a file larger than circular.MaxFile.
func DecodeHiddenFile(s string) ([]byte, error) {
	z, err := gzip.NewReader(base64.NewDecoder(base64.RawURLEncoding, strings.NewReader(s)))
	if err != nil {
		return nil, err
	}
	return bounded.ReadAll(z, circular.MaxFile, fmt.Errorf("packed file exceeds %d bytes", circular.MaxFile))
}

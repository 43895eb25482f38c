package pagekit

import (
	"bytes"
	"compress/gzip"
	"encoding/base64"
	"errors"
	"fmt"
	"strings"

	"tramxa/appliance/lib/bounded"
	"tramxa/appliance/reporting/circular"
)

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

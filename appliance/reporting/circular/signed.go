package circular

import (
	"bytes"
	"crypto/ed25519"
	"encoding/base64"
	"errors"
	"fmt"

	"tramxa/appliance/lib/hint"
)

// The signed file: a line with the signature, then the JSON as it was signed.
const (
	header = "tramxa circular 1 "
	domain = "tramxa circular v1\n"
)

// Extension is how the name of a signed file ends.
const Extension = ".tramxa-tt"

// MaxFile bounds a signed file; an entry holds no more.
const MaxFile = 60_000

// ErrUnsigned says that a file was not signed by the province of this station, or was
// changed since.
var ErrUnsigned = errors.New("the signature is not that of this station's province, or the file was changed afterwards")

// Sign makes the signed file of a circular. sign signs with the key that stations know
// the hub by.
func Sign(data []byte, sign func([]byte) []byte) ([]byte, error) {
	if _, err := Parse(data); err != nil {
		return nil, err
	}
	head := header + base64.StdEncoding.EncodeToString(sign(append([]byte(domain), data...))) + "\n"
	if len(head)+len(data) > MaxFile {
		return nil, hint.Wrap(fmt.Errorf("%w: it is longer than %d bytes", ErrFormat, MaxFile-len(head)), "make two of it, with some of the forms each")
	}
	return append([]byte(head), data...), nil
}

// Open reads a signed file and proves who signed it. Errors wrap ErrFormat or
// ErrUnsigned.
func Open(file []byte, hub ed25519.PublicKey) (Circular, error) {
	signature, data, err := split(file)
	if err != nil {
		return Circular{}, err
	}
	if !ed25519.Verify(hub, append([]byte(domain), data...), signature) {
		return Circular{}, ErrUnsigned
	}
	return Parse(data)
}

func split(file []byte) (signature, data []byte, err error) {
	line, data, ok := bytes.Cut(file, []byte("\n"))
	text, is := bytes.CutPrefix(line, []byte(header))
	if !ok || !is || len(file) > MaxFile {
		return nil, nil, fmt.Errorf("%w: it is no signed file, or longer than %d bytes", ErrFormat, MaxFile)
	}
	if signature, err = base64.StdEncoding.Strict().DecodeString(string(text)); err != nil || len(signature) != ed25519.SignatureSize {
		return nil, nil, fmt.Errorf("%w: its first line has no signature", ErrFormat)
	}
	return signature, data, nil
}

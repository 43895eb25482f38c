package pdf

import (
	"bytes"
	"compress/zlib"
	"crypto/sha256"
	"io"
)

// Holds reports whether a document still has every page, letter and number of one that was
// drawn here. Whoever signs it may add to it, number its parts anew and pack them another
// way. It cannot tell whether something was laid over a page, and knows no signatures.
func Holds(document, drawn []byte) bool {
	has := make(map[[sha256.Size]byte]bool)
	parts(document, func(part []byte) { has[sha256.Sum256(part)] = true })
	same, any := true, false
	parts(drawn, func(part []byte) {
		any = true
		same = same && has[sha256.Sum256(part)]
	})
	return any && same
}

// maxPart bounds what one part of a document may be when it is unpacked.
const maxPart = 16 << 20

// parts calls fn with every stream of a document, unpacked where it was packed, without
// the ends of lines that may follow it.
func parts(document []byte, fn func(part []byte)) {
	for {
		before, rest, found := bytes.Cut(document, []byte("stream"))
		if !found {
			return
		}
		document = rest
		body := bytes.TrimPrefix(bytes.TrimPrefix(rest, []byte("\r")), []byte("\n"))
		if bytes.HasSuffix(before, []byte("end")) || len(body) == len(rest) {
			continue // a stream ends, or it is a word
		}
		if z, err := zlib.NewReader(bytes.NewReader(body)); err == nil {
			if part, err := io.ReadAll(io.LimitReader(z, maxPart)); err == nil {
				fn(bytes.TrimRight(part, "\r\n"))
			}
			continue
		}
		if plain, _, ended := bytes.Cut(body, []byte("endstream")); ended {
			fn(bytes.TrimRight(plain, "\r\n"))
		}
	}
}

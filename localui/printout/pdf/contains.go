package pdf

import (
	"bytes"
	"compress/zlib"
	"crypto/sha256"
	"io"
)

// ContainsPages reports whether document contains every stream (page contents and fonts) of
// drawn, a PDF from this package. Signing software may append data, renumber objects
// and recompress streams. It does not detect content laid over a page and does not
// verify signatures.
func ContainsPages(document, drawn []byte) bool {
	has := make(map[[sha256.Size]byte]bool)
	eachStream(document, func(part []byte) { has[sha256.Sum256(part)] = true })
	same, any := true, false
	eachStream(drawn, func(part []byte) {
		any = true
		same = same && has[sha256.Sum256(part)]
	})
	return any && same
}

// maxStreamSize limits the decompressed size of one stream.
const maxStreamSize = 16 << 20

// eachStream calls fn with every stream of document, decompressed and without trailing
// newlines.
func eachStream(document []byte, fn func(part []byte)) {
	for {
		before, rest, found := bytes.Cut(document, []byte("stream"))
		if !found {
			return
		}
		document = rest
		body := bytes.TrimPrefix(bytes.TrimPrefix(rest, []byte("\r")), []byte("\n"))
		if bytes.HasSuffix(before, []byte("end")) || len(body) == len(rest) {
			continue // "endstream", or "stream" inside other text
		}
		if z, err := zlib.NewReader(bytes.NewReader(body)); err == nil {
			if part, err := io.ReadAll(io.LimitReader(z, maxStreamSize)); err == nil {
				fn(bytes.TrimRight(part, "\r\n"))
			}
			continue
		}
		if plain, _, ended := bytes.Cut(body, []byte("endstream")); ended {
			fn(bytes.TrimRight(plain, "\r\n"))
		}
	}
}

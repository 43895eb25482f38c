package pdf

import (
	"bytes"
	"regexp"
)

// pageImage matches an image of at least 590 pixels, the width of an A4 page at 72 dpi.
var pageImage = regexp.MustCompile(`/Width\s+(59\d|[6-9]\d\d|[1-9]\d{3})`)

// IsScan reports whether document has an image as wide as a page and was not drawn by this package.
// The figures in such a document cannot be compared with a report.
func IsScan(document []byte) bool {
	ourFont := []byte("+" + faceNames[len(faceNames)-1])
	if !pageImage.Match(document) || bytes.Contains(document, ourFont) {
		return false
	}
	// Signing software may move the fonts' dictionaries into compressed object streams.
	ours := false
	for _, rest := range bytes.SplitN(document, []byte("/ObjStm"), maxObjectStreams)[1:] {
		objects, _, _ := bytes.Cut(rest, []byte("endstream"))
		eachStream(objects, func(part []byte) { ours = ours || bytes.Contains(part, ourFont) })
	}
	return !ours
}

// maxObjectStreams bounds the work of IsScan. An object stream holds about a hundred objects.
const maxObjectStreams = 32

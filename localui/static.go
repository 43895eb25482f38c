package localui

import (
	"crypto/sha256"
	"embed"
	"encoding/hex"
	"net/http"
	"path"
	"regexp"
	"strings"

	"tramxa/appliance/lib/mediatype"
)

//go:embed static
var staticFiles embed.FS

// assets serves the files of static/ under URLs that include a content hash, so that browsers
// can cache them forever.
type assets struct {
	byURL  map[string][]byte
	byName map[string]string // file name → URL
}

// cssPadding matches the comments and spaces that a browser does not need. Its groups are the text to keep:
// strings and punctuation.
var cssPadding = regexp.MustCompile(`("[^"\n]*"|'[^'\n]*')|/\*(?s:.*?)\*/\s*|;?\s*([{}])\s*|([;:,]) +`)

func loadAssets() (*assets, error) {
	a := &assets{byURL: make(map[string][]byte), byName: make(map[string]string)}
	entries, err := staticFiles.ReadDir("static")
	if err != nil {
		return nil, err
	}
	for _, e := range entries {
		b, err := staticFiles.ReadFile("static/" + e.Name())
		if err != nil {
			return nil, err
		}
		ext := path.Ext(e.Name())
		if ext == ".css" {
			b = cssPadding.ReplaceAll(b, []byte("$1$2$3"))
		}
		sum := sha256.Sum256(b)
		url := "/static/" + strings.TrimSuffix(e.Name(), ext) + "." + hex.EncodeToString(sum[:5]) + ext
		a.byURL[url] = b
		a.byName[e.Name()] = url
	}
	return a, nil
}

// url returns the address of a file of static/; templates call it.
func (a *assets) url(name string) string { return a.byName[name] }

func (a *assets) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	b, ok := a.byURL[r.URL.Path]
	if !ok {
		http.NotFound(w, r)
		return
	}
	w.Header().Set("Content-Type", mediatype.Of(r.URL.Path))
	w.Header().Set("Cache-Control", "public, max-age=31536000, immutable")
	_, _ = w.Write(b)
}

// ServePDF sends a PDF for display in the browser.
func ServePDF(w http.ResponseWriter, name string, b []byte) {
	h := w.Header()
	h.Set("Content-Type", "application/pdf")
	h.Set("Content-Disposition", `inline; filename="`+name+`"`)
	_, _ = w.Write(b)
}

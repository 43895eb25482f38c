package sharesite

import (
	"crypto/sha256"
	"embed"
	"encoding/json"
	"fmt"
	"io/fs"
	"net/http"
	"strings"
	"sync"

	"tramxa/appliance/lib/mediatype"
)

// This file serves what a phone needs to install a page and to open it offline.

//go:embed app
var app embed.FS

// A page tells app/sw.js in a meta element whether to store it or to drop a stored copy. A response
// without that element, such as a proxy's error page, changes nothing on the phone.
const keepPage, dropPage = "keep", "drop"

// assetsPath returns the URL path below which the files of app never change, so that a stored page
// finds the scripts of its own release.
var assetsPath = sync.OnceValue(func() string {
	sum := sha256.New()
	names, _ := fs.Glob(app, "app/*") // reading embedded files does not fail
	for _, name := range names {
		b, _ := app.ReadFile(name)
		sum.Write(b)
	}
	return fmt.Sprintf("%sstatic/app-%x/", Path, sum.Sum(nil)[:5])
})

func (s *site) addAssets() {
	serve := func(w http.ResponseWriter, r *http.Request) {
		mediatype.ServeFile(w, r, app, "app/"+r.PathValue("file"))
	}
	s.mux.Handle("GET "+Path+"static/", http.StripPrefix(strings.TrimSuffix(Path, "/"), s.pages.Assets))
	s.mux.HandleFunc("GET "+Path+"{file}", serve)
	s.mux.HandleFunc("GET "+assetsPath()+"{file}", func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Cache-Control", "public, max-age=31536000, immutable")
		serve(w, r)
	})
}

// writeManifest writes the web app manifest of the pages at and below path.
func writeManifest(w http.ResponseWriter, path, name, shortName string) error {
	var icons []map[string]string
	for _, size := range []string{"192", "512"} {
		icons = append(icons, map[string]string{"src": Path + "icon-" + size + ".png", "sizes": size + "x" + size, "type": "image/png", "purpose": "any maskable"})
	}
	w.Header().Set("Content-Type", "application/manifest+json")
	return json.NewEncoder(w).Encode(map[string]any{"id": path, "start_url": path, "scope": path, "name": strings.TrimSpace(name), "short_name": strings.TrimSpace(shortName),
		"lang": "vi", "display": "standalone", "background_color": "#f5f4ef", "theme_color": "#0b5f53", "icons": icons})
}

// Package mediatype has the media types of the files that the sites serve. Package mime takes them from the
// Windows registry, where another program's wrong entry would make browsers ignore every stylesheet.
package mediatype

import (
	"cmp"
	"io/fs"
	"net/http"
	"path"
)

var byExtension = map[string]string{
	".css":         "text/css; charset=utf-8",
	".html":        "text/html; charset=utf-8",
	".js":          "text/javascript; charset=utf-8",
	".json":        "application/json",
	".png":         "image/png",
	".svg":         "image/svg+xml",
	".wasm":        "application/wasm",
	".webmanifest": "application/manifest+json",
}

// Of returns the media type of the named file.
func Of(name string) string {
	return cmp.Or(byExtension[path.Ext(name)], "application/octet-stream")
}

// ServeFile is like [http.ServeFileFS], but takes the type from [Of].
func ServeFile(w http.ResponseWriter, r *http.Request, files fs.FS, name string) {
	w.Header().Set("Content-Type", Of(name))
	http.ServeFileFS(w, r, files, name)
}

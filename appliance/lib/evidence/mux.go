package evidence

import (
	"net/http"
	"runtime"
	"slices"
	"strings"
)

// A Mux is an http.ServeMux that records its POST routes. The zero value is ready to use.
//
// A route is named by its pattern and the file that registers it, because sites serve the same
// path with different handlers.
type Mux struct{ http.ServeMux }

// Handle registers h for pattern.
func (m *Mux) Handle(pattern string, h http.Handler) {
	if source := sourceOf(pattern); source != "" && !strings.HasSuffix(source, "_test.go") {
		h = Handler(source+" "+pattern, h)
	}
	m.ServeMux.Handle(pattern, h)
}

// HandleFunc registers h for pattern.
func (m *Mux) HandleFunc(pattern string, h func(http.ResponseWriter, *http.Request)) {
	m.Handle(pattern, http.HandlerFunc(h))
}

// sourceOf returns the file that is registering pattern, or "" if the route is not recorded.
func sourceOf(pattern string) string {
	if !Enabled() || !takesPost(pattern) {
		return ""
	}
	var callers [16]uintptr
	frames := runtime.CallersFrames(callers[:runtime.Callers(2, callers[:])])
	for {
		if frame, _ := frames.Next(); !passesOn(frame.Function) {
			return strings.TrimPrefix(frame.File, "tramxa/") // CI builds with -trimpath
		}
	}
}

// takesPost reports whether pattern matches POST requests and is not a site's fallback.
func takesPost(pattern string) bool {
	return strings.HasPrefix(pattern, "POST ") || strings.HasPrefix(pattern, "/") && pattern != "/"
}

// passesOn reports whether function is a method that registers its caller's routes, such as
// "tramxa/localui.(*Site).Handle".
func passesOn(function string) bool {
	_, method, _ := strings.Cut(function, ").")
	return slices.Contains([]string{"Add", "Handle", "HandleFunc", "handle"}, method)
}

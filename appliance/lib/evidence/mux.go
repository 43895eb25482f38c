package evidence

import (
	"fmt"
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
	if source := Registered(pattern); source != "" && !strings.HasSuffix(source, "_test.go") {
		h = Handler(source+" "+pattern, h)
	}
	m.ServeMux.Handle(pattern, h)
}

// HandleFunc registers h for pattern.
func (m *Mux) HandleFunc(pattern string, h func(http.ResponseWriter, *http.Request)) {
	m.Handle(pattern, http.HandlerFunc(h))
}

// Registered records the source lines that are registering pattern, so that CI notices a line that
// no test reaches. Only code that collects routes for a later Mux needs to call it.
//
// It returns the file of the first caller that does not just pass the pattern on, or "" if the
// route is not recorded.
func Registered(pattern string) (source string) {
	if !Enabled() || !takesPost(pattern) {
		return ""
	}
	var callers [10]uintptr
	frames := runtime.CallersFrames(callers[:runtime.Callers(2, callers[:])])
	for frame, _ := frames.Next(); frame.PC != 0; frame, _ = frames.Next() {
		name := strings.TrimPrefix(frame.File, "tramxa/") // CI builds with -trimpath
		record("line", fmt.Sprint(name, ":", frame.Line))
		if source == "" && !passesOn(frame.Function) {
			source = name
		}
	}
	return source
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

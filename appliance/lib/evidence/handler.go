package evidence

import (
	"bytes"
	"net/http"
)

// Handler declares the named route, and returns a handler that records it when h completes a POST
// request: the status is 2xx or 303, the body reports no error, and h did not call Refused.
func Handler(name string, h http.Handler) http.Handler {
	if !Enabled() {
		return h
	}
	Declare(name)
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		response := &observer{ResponseWriter: w}
		h.ServeHTTP(response, r)
		failed := response.failed || w.Header().Get(ignoreHeader) != ""
		if r.Method == http.MethodPost && !failed && r.Header.Get(ignoreHeader) == "" {
			Succeeded(name)
		}
	})
}

// ignoreHeader marks a request or response that does not count. A header passes through any wrapper.
const ignoreHeader = "Tx-No-Evidence"

// Refused marks a response that looks like a success, such as a redirect, as a refusal.
func Refused(w http.ResponseWriter) {
	if Enabled() {
		w.Header().Set(ignoreHeader, "1")
	}
}

// Ignore marks the request of a test that posts to every route without checking the effect.
func Ignore(r *http.Request) { r.Header.Set(ignoreHeader, "1") }

// errorMarks start an error message in a page, and in a control port's stream of JSON lines.
var errorMarks = []string{`role="alert">✕`, `class="note bad" role="alert"`, `"problem":{`}

// checkMark is part of the notice of a bad check, which is about the server and not about the request.
const checkMark = `role="alert" data-check`

// An observer notes whether a response reports a failure.
type observer struct {
	http.ResponseWriter
	failed bool
}

func (o *observer) WriteHeader(status int) {
	o.failed = o.failed || status >= http.StatusMultipleChoices && status != http.StatusSeeOther
	o.ResponseWriter.WriteHeader(status)
}

// Write need not join its arguments, because pages and JSON lines are written whole.
func (o *observer) Write(b []byte) (int, error) {
	body := bytes.ReplaceAll(b, []byte(checkMark), nil)
	for _, mark := range errorMarks {
		o.failed = o.failed || bytes.Contains(body, []byte(mark))
	}
	return o.ResponseWriter.Write(b)
}

// Unwrap is for http.ResponseController.
func (o *observer) Unwrap() http.ResponseWriter { return o.ResponseWriter }

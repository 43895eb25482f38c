// Package httpguard records the panics of HTTP handlers like those of jobs; see package runner. Package
// net/http would only drop the connection, and log the panic's value, which may quote a person.
package httpguard

import (
	"bufio"
	"net"
	"net/http"

	"tramxa/appliance/lib/runner"
)

// Handler returns a handler that calls h and records its panics. After a panic, fail writes the response.
// If fail is nil or h has begun its response, the connection is dropped, so that a part does not look complete.
func Handler(h http.Handler, fail func(http.ResponseWriter, error)) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		tracked := &response{ResponseWriter: w}
		defer func() {
			value := recover()
			if value == nil {
				return
			}
			if value == http.ErrAbortHandler {
				panic(value)
			}
			err := runner.RecordRequest(value)
			if fail == nil || tracked.begun {
				panic(http.ErrAbortHandler)
			}
			clear(w.Header()) // they may describe a download
			fail(w, err)
		}()
		if fail == nil {
			h.ServeHTTP(w, r)
		} else {
			h.ServeHTTP(tracked, r)
		}
	})
}

// A response notes whether the handler has begun to write it.
type response struct {
	http.ResponseWriter
	begun bool
}

func (w *response) WriteHeader(code int) {
	w.begun = true
	w.ResponseWriter.WriteHeader(code)
}

func (w *response) Write(b []byte) (int, error) {
	w.begun = true
	return w.ResponseWriter.Write(b)
}

// FlushError is called by [http.ResponseController.Flush].
func (w *response) FlushError() error {
	w.begun = true
	return http.NewResponseController(w.ResponseWriter).Flush()
}

// Hijack implements [http.Hijacker] for websockets.
func (w *response) Hijack() (net.Conn, *bufio.ReadWriter, error) {
	w.begun = true
	return http.NewResponseController(w.ResponseWriter).Hijack()
}

// Unwrap lets an [http.ResponseController] set deadlines.
func (w *response) Unwrap() http.ResponseWriter { return w.ResponseWriter }

//go:build e2e

package phonesite_test

import (
	"net/http"
	"net/http/httptest"
	"testing"
)

// TestPhoneRejectsAlteredRules checks that the browser verifies rules.wasm, which Compare skips.
func TestPhoneRejectsAlteredRules(t *testing.T) {
	site := newSite(t)
	srv := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		switch r.URL.Path {
		case "/sw.js":
			http.NotFound(w, r)
		case "/rules.wasm":
			w.Header().Set("Content-Type", "application/wasm")
			_, _ = w.Write([]byte("\x00asm\x01\x00\x00\x00"))
		default:
			site.ServeHTTP(w, r)
		}
	}))
	defer srv.Close()
	start(t, "").Open(srv.URL).Until(`import("/judge.js").then((m) => new m.Rules().ask("judge", "{}")).catch(String)`, "Failed to fetch")
}

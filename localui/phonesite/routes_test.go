package phonesite_test

import (
	"cmp"
	"net/http"
	"os"
	"regexp"
	"testing"

	"tramxa/appliance/lib/evidence"
)

// withEvidence makes site record its POST routes. The site has no mux, so they are read from its switch.
func withEvidence(t *testing.T, site http.Handler) http.Handler {
	t.Helper()
	source, err := os.ReadFile("handler.go")
	routes := make(map[string]http.Handler)
	for _, m := range regexp.MustCompile(`"POST ([^"]+)"`).FindAllStringSubmatch(string(source), -1) {
		path := "/hop/" + m[1]
		routes[path] = evidence.Handler("localui/phonesite/handler.go POST "+path, site)
	}
	if len(routes) == 0 {
		t.Fatalf("got no POST route in handler.go and error %v, want some routes", err)
	}
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		cmp.Or(routes[r.URL.Path], site).ServeHTTP(w, r)
	})
}

package httpguard

import (
	"fmt"
	"io"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"testing"

	"tramxa/appliance/lib/runner"
)

func TestHandler(t *testing.T) {
	fail := func(w http.ResponseWriter, _ error) { http.Error(w, "failed", http.StatusInternalServerError) }
	for _, c := range []struct {
		name, written string
		value         any
		fail          func(http.ResponseWriter, error)
		want          string
	}{
		{"before the response", "", "a bug", fail, "status 500, 1 recorded"},
		{"during the response", "a part", "a bug", fail, "dropped, 1 recorded"},
		{"without a page", "", "a bug", nil, "dropped, 1 recorded"},
		{"aborted on purpose", "", http.ErrAbortHandler, fail, "dropped, 0 recorded"},
	} {
		t.Run(c.name, func(t *testing.T) {
			dir := t.TempDir()
			defer runner.Open(dir, "", slog.New(slog.DiscardHandler))()
			s := httptest.NewServer(Handler(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
				if c.written != "" {
					io.WriteString(w, c.written)
				}
				panic(c.value)
			}), c.fail))
			defer s.Close()
			got := "dropped"
			if r, err := s.Client().Get(s.URL); err == nil {
				r.Body.Close()
				got = fmt.Sprint("status ", r.StatusCode)
			}
			if got += fmt.Sprintf(", %d recorded", len(runner.Panics(dir))); got != c.want {
				t.Errorf("got %s, want %s", got, c.want)
			}
		})
	}
}

package mediatype

import (
	"mime"
	"net/http/httptest"
	"testing"
	"testing/fstest"
)

func TestIgnoresSystemTable(t *testing.T) {
	if err := mime.AddExtensionType(".css", "application/x-css"); err != nil {
		t.Fatal(err)
	}
	w := httptest.NewRecorder()
	ServeFile(w, httptest.NewRequest("GET", "/a.css", nil), fstest.MapFS{"a.css": {}}, "a.css")
	if got, want := w.Header().Get("Content-Type"), "text/css; charset=utf-8"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

package repairpages

import (
	"errors"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
)

func TestOnlyThisPCRepairs(t *testing.T) {
	s, err := New([]string{"tram.lan"})
	if err != nil {
		t.Fatal(err)
	}
	s.Show(Fault{Kind: "journal", Cause: errors.New("<b>cause</b>"), Actions: []Action{{Name: "journal"}}})
	send := func(method, from, site string) string {
		r := httptest.NewRequest(method, "https://localhost/sua-chua", strings.NewReader("viec=journal"))
		r.RemoteAddr = from + ":1234"
		r.Header.Set("Content-Type", "application/x-www-form-urlencoded")
		r.Header.Set("Sec-Fetch-Site", site)
		w := httptest.NewRecorder()
		s.ServeHTTP(w, r)
		return w.Body.String()
	}
	if got := send(http.MethodPost, "192.168.1.20", "same-origin"); !strings.Contains(got, "ngay trên máy") || strings.Contains(got, "cause") || strings.Contains(got, "<form") {
		t.Errorf("from the LAN: got %s, want neither the cause nor a button", got)
	}
	if send(http.MethodPost, "127.0.0.1", "cross-site"); len(s.Requests) != 0 {
		t.Fatal("got a repair from the LAN or another site, want none")
	}
	if got := send(http.MethodGet, "127.0.0.1", "none"); !strings.Contains(got, "&lt;b&gt;cause") {
		t.Errorf("on this PC: got %s, want the cause as text", got)
	}
	send(http.MethodPost, "127.0.0.1", "same-origin")
	if send(http.MethodPost, "127.0.0.1", "same-origin"); len(s.Requests) != 1 || <-s.Requests != (Request{Action: "journal"}) {
		t.Error("two presses: got another number of requests or another request, want one for the journal")
	}
}

func TestEveryFaultHasItsTexts(t *testing.T) {
	s, err := New(nil)
	if err != nil {
		t.Fatal(err)
	}
	texts := s.renderer.Locales["vi"]
	for key := range texts {
		if kind, ok := strings.CutSuffix(key, ".safe"); ok && strings.HasPrefix(key, "unopened.") && (texts[kind] == "" || texts[kind+".next"] == "") {
			t.Errorf("%s: got no cause or no next step, want both", kind)
		}
	}
}

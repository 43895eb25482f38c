//go:build e2e

package reportpages_test

import (
	"net/http/httptest"
	"testing"

	"tramxa/localui/browsertest"
	"tramxa/localui/stationpages/pagetest"
)

// A letter's draft survives leaving the page and returning.
func TestLetterDraftSurvivesNavigation(t *testing.T) {
	h := browsertest.Start(t, browsertest.Options{}).Open("")
	w := pagetest.New(t).WithUsers()
	w.AddFamily()
	w.AddAccount("nam")
	token, _, err := w.Auth.Login(t.Context(), "nam", pagetest.Password, "127.0.0.1")
	if err != nil {
		t.Fatal(err)
	}
	srv := httptest.NewServer(pagetest.WithSession(w.Pages, token, nil))
	defer srv.Close()
	at := srv.URL + "/thang/cong-van?ky=2027-02"
	h.Go(at)
	h.Click("#duoc")
	h.Write("Phiếu nộp đúng hạn")
	h.Go(srv.URL + "/thang?ky=2027-02")
	h.Go(at)
	h.Until(`document.querySelector("#duoc").value`, "Phiếu nộp đúng hạn")
	if lines := h.ConsoleMessages(); len(lines) > 0 {
		t.Error(lines)
	}
}

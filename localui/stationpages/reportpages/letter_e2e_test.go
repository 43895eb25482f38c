//go:build e2e

package reportpages_test

import (
	"net/http/httptest"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"tramxa/localui/browsertest"
	"tramxa/localui/printout/document/documenttest"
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
	h.WaitLoaded()
	h.Click("#duoc")
	h.Write("Phiếu nộp đúng hạn")
	h.Until(`String(sessionStorage.length)`, "1")
	h.Go(srv.URL + "/thang?ky=2027-02")
	h.Go(at)
	h.Until(`document.querySelector("#duoc").value`, "Phiếu nộp đúng hạn")
	if lines := h.ConsoleMessages(); len(lines) > 0 {
		t.Error(lines)
	}
}

// The Word file, as LibreOffice shows it, and the PDF say the same, apart from the prompts.
func TestLetterInLibreOffice(t *testing.T) {
	_, b, _ := twoFebruaries(t)
	paper := b.Post("/thang/cong-van", url.Values{"ky": {"2027-02"}, "duoc": {"Phiếu nộp đúng hạn."}}).Body
	if dir := os.Getenv("TRAMXA_SHOTS"); dir != "" {
		if err := os.WriteFile(filepath.Join(dir, "letter-printed.pdf"), []byte(paper), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	word := documenttest.Open(t, map[string]string{"letter": b.Get(wordLetter).Body})["letter"]
	for prompt, pages := range map[string][]string{"[Đơn vị ghi": word, "![Đơn vị ghi": documenttest.Pages(t, paper)} {
		documenttest.Holds(t, strings.Join(pages, " "), prompt, "toàn xã có 1 hộ, 4 người", "Số trẻ sinh 2 0 tăng 2 trẻ", "1/4 người", "Phiếu nộp đúng hạn.", "TRƯỞNG TRẠM Y TẾ")
	}
}

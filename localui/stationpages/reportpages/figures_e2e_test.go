//go:build e2e

package reportpages_test

import (
	"context"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"tramxa/appliance/population"
	"tramxa/localui/browsertest"
	"tramxa/localui/stationpages/pagetest"
)

// The last quarter includes the figures of the yearly report, and all can be entered with
// digits and Enter.
func TestFiguresOfAYearByKeyboard(t *testing.T) {
	w := pagetest.New(t).WithUsers()
	w.AddFamily()
	w.ClockOffset.Store(int64(300 * 24 * time.Hour)) // 14 January 2028
	w.MustRecord(2, population.FiguresGiven{Period: population.PeriodOf(pagetest.Day(2027, 12, 1)), Figures: []population.Figure{{What: 9, Value: 12}}})
	w.AddAccount("nam")
	token, _, err := w.Auth.Login(context.Background(), "nam", pagetest.Password, "127.0.0.1")
	if err != nil {
		t.Fatal(err)
	}
	srv := httptest.NewServer(pagetest.WithSession(w.Pages, token, nil))
	defer srv.Close()
	h := browsertest.Start(t, browsertest.Options{}).Open(srv.URL + "/so-lieu?ky=2027-Q4")
	h.WaitPage("/so-lieu", "#form")
	codes := strings.Split(strings.TrimSpace(h.Eval(`[...document.querySelectorAll("table.figures input[type=text]")].map((i) => i.name.slice(3)).join(" ")`)), " ")
	if len(codes) != 25 {
		t.Fatalf("asked for %v", codes)
	}
	for i, code := range codes {
		h.WaitFocus("[name='so." + code + "']")
		h.Write(string(rune('1' + i%9)))
		h.Press("Enter")
	}
	h.WaitFocus(".main-act")
	h.Press("Enter")
	h.Until(`(document.querySelector(".note.good") || {}).innerText`, "Đã lưu")
	sum := h.TotalInput()
	t.Logf("%d figures: %d keys, %d digits", len(codes), sum.Keys, sum.Typed)
	if sum.Clicks > 0 || sum.Keys > len(codes)+1 {
		t.Errorf("%d figures cost %d keys and %d clicks", len(codes), sum.Keys, sum.Clicks)
	}
	year := rows(w, "2027")
	if year["42"] != year["42.1"]+year["42.2"]+year["42.3"] || year["42"] == 0 || year["41"] == 0 {
		t.Errorf("the yearly report has %v", year)
	}
	for _, line := range h.ConsoleMessages() {
		t.Error(line)
	}
}

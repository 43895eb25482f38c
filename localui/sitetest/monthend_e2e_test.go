//go:build e2e

package sitetest

import (
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/localui/browsertest"
	"tramxa/localui/stationpages/pagetest"
)

// TestMonthEndClickBudget limits the clicks from the last slip to the signed report and its
// cover letter. Free text in the letter is not counted.
func TestMonthEndClickBudget(t *testing.T) {
	const mostClicks, mostKeys = 7, 0
	h := browsertest.Start(t, browsertest.Options{}).Open("")
	w := pagetest.New(t)
	commune(w, 1200)
	w.AddAccount("truongtram")
	token, _, err := w.Auth.Login(t.Context(), "truongtram", pagetest.Password, "127.0.0.1")
	if err != nil {
		t.Fatal(err)
	}
	printed := make(chan string, 8) // what went to the printer
	pages := pagetest.WithSession(w.Pages, token, nil)
	srv := httptest.NewServer(http.HandlerFunc(func(rw http.ResponseWriter, r *http.Request) {
		pages.ServeHTTP(rw, r)
		if strings.HasPrefix(rw.Header().Get("Content-Type"), "application/pdf") {
			printed <- r.URL.Path
		}
	}))
	defer srv.Close()
	began := time.Now()
	h.SetViewport(1366, 768)
	h.Go(srv.URL + "/")
	h.WaitPage("/", "#buoc-sign")
	h.Click(`#buoc-sign a[href="/thang/khoa?ky=2027-01"]`)
	h.WaitPage("/thang/khoa", "form[action='/thang/khoa'] button")
	h.Click("form[action='/thang/khoa'] button")
	h.WaitPage("/thang", `a[href^="/thang/cong-van?"]`)
	h.Click(`a[href^="/thang/cong-van?"]`)
	h.WaitPage("/thang/cong-van", "form.letter .main-act")
	h.Click("form.letter .main-act")
	if at := <-printed; at != "/thang/cong-van" {
		t.Errorf("%s was printed, not the letter", at)
	}
	h.Click(`form.letter a[href="/thang?ky=2027-01"]`)
	h.WaitPage("/thang", `a[href^="/thang.pdf"]`)
	h.Click(`a[href^="/thang.pdf"]`)
	if at := <-printed; at != "/thang.pdf" {
		t.Errorf("%s was printed, not the report", at)
	}
	sum := h.TotalInput()
	t.Logf("%d clicks, %d keys, %v of scripted work", sum.Clicks, sum.Keys+sum.Typed, time.Since(began).Round(100*time.Millisecond))
	if sum.Clicks > mostClicks || sum.Keys+sum.Typed > mostKeys {
		t.Errorf("%+v", sum)
	}
	w.View(func(v *register.View) {
		if reports := v.Month(population.MonthPeriod(2027, 1)).Reports; len(reports) != 1 {
			t.Errorf("%d reports are signed", len(reports))
		}
	})
}

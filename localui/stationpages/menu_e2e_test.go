//go:build e2e

package stationpages_test

import (
	"net/http"
	"sync/atomic"
	"testing"

	"tramxa/appliance/register"
	"tramxa/localui/browsertest"
	"tramxa/localui/stationpages"
	"tramxa/localui/stationpages/pagetest"
	"tramxa/replication/stationstatus"
)

func TestMenuFitsWithAnyGroupOpen(t *testing.T) {
	w, _ := newFullStation(t)
	browser := browsertest.Start(t, browsertest.Options{})
	for _, href := range menuLinks(w.Login("huong").Get("/")) {
		h := openAs(t, browser, w, "huong", href)
		// The practice commune's banner takes 50 px more.
		h.Until(`String([...document.querySelectorAll(".menu a")].every(a => a.getBoundingClientRect().bottom <= 600))`, "true")
		if href == "/kiem-tra-so" { // an open group, and tags
			h.CheckAccessibility("checks")
		}
	}
}

// TestListedPagesExistAtEveryLevel opens each listed page at stations that have not been finalized.
func TestListedPagesExistAtEveryLevel(t *testing.T) {
	var level atomic.Uint32
	w := pagetest.New(t, pagetest.WithLists, pagetest.WithSlips, pagetest.WithPhones, pagetest.WithCommunes, pagetest.WithMovingSlips(new(string)),
		func(w *pagetest.Station, o *stationpages.Options) {
			o.Status = func() stationstatus.Status {
				status := w.Status()
				status.Level = uint8(level.Load())
				return status
			}
		}).WithUsers()
	b := w.Login("huong")
	for n := range register.MaxLevel() {
		level.Store(uint32(n) + 1)
		for _, href := range linksIn(b.Get("/them").Is(http.StatusOK).Body) {
			if got := b.Get(href).Status; got == http.StatusNotFound || got >= 500 {
				t.Errorf("level %d, %s: got status %d, want the page or the advice to finalize", n+1, href, got)
			}
		}
	}
}

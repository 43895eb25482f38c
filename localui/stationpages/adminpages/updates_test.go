package adminpages_test

import (
	"context"
	"net/http"
	"net/url"
	"testing"

	"tramxa/appliance/access"
	"tramxa/localui/stationpages"
	"tramxa/localui/stationpages/pagetest"
	"tramxa/replication/stationstatus"
)

// waitingUpdate sends the user and version of each consent to allowed.
type waitingUpdate struct {
	pagetest.FakeUpdates
	allowed chan<- string
}

func (u waitingUpdate) Allow(_ context.Context, by access.Caller, version string) error {
	u.allowed <- by.Login + " " + version
	return nil
}

func TestWaitingDownloadShowsSizeAndButton(t *testing.T) {
	allowed := make(chan string, 2)
	w := pagetest.New(t, func(_ *pagetest.Station, o *stationpages.Options) {
		u := stationstatus.Update{Version: "1.5.0", Offered: "1.5.0", RootOnly: true, DownloadMB: 190}
		o.Maintenance.Updates = waitingUpdate{pagetest.FakeUpdates{Update: u}, allowed}
	}).WithUsers()
	tech := w.Login("tho")
	pagetest.CheckPage(t, tech.Get("/ky-thuat").Is(http.StatusOK).MustContain("Hệ điều hành mới", "Tải 190 MB"), "vi")
	tech.Post("/ky-thuat/cap-nhat", url.Values{"viec": {"tai"}, "ban": {"1.5.0"}})
	allowed <- "nothing"
	if got, want := <-allowed, "tho 1.5.0"; got != want {
		t.Errorf("got consent %q, want %q", got, want)
	}
}

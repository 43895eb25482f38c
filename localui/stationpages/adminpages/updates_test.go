package adminpages_test

import (
	"context"
	"net/http"
	"net/url"
	"testing"

	"tramxa/appliance/access"
	"tramxa/localui/stationpages"
	"tramxa/localui/stationpages/adminpages"
	"tramxa/localui/stationpages/pagetest"
)

func TestWaitingDownloadShowsSizeAndButton(t *testing.T) {
	w := pagetest.New(t).WithUsers()
	allowed := make(chan string, 2)
	h, err := stationpages.New(stationpages.Options{Book: w.App, Registrar: w.App.Registrar(), Auth: w.Auth, Status: w.Status, Changed: w.App.Changed,
		Place: "Xã Ia Grai", Maintenance: adminpages.Maintenance{
			Updates: func() adminpages.UpdateStatus {
				return adminpages.UpdateStatus{Version: "1.5.0", Offered: "1.5.0", RootOnly: true, DownloadMB: 190}
			},
			UpdateAllow: func(_ context.Context, by access.Caller, version string) error {
				allowed <- by.Login + " " + version
				return nil
			},
		}})
	if err != nil {
		t.Fatal(err)
	}
	w.Server.Config.Handler = h
	tech := w.Login("tho")
	pagetest.CheckPage(t, tech.Get("/ky-thuat").Is(http.StatusOK).MustContain("Hệ điều hành mới", "Tải 190 MB"), "vi")
	tech.Post("/ky-thuat/cap-nhat", url.Values{"viec": {"tai"}, "ban": {"1.5.0"}})
	allowed <- "nothing"
	if got, want := <-allowed, "tho 1.5.0"; got != want {
		t.Errorf("got consent %q, want %q", got, want)
	}
}

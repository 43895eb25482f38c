package adminpages_test

import (
	"net/http"
	"strings"
	"testing"

	"tramxa/localui/stationpages"
	"tramxa/localui/stationpages/pagetest"
	"tramxa/replication/stationstatus"
)

func TestJoinFormIsShownOnlyToThoseWhoMayJoin(t *testing.T) {
	w := pagetest.New(t, pagetest.WithUplink, func(w *pagetest.Station, o *stationpages.Options) {
		o.Status = func() stationstatus.Status {
			st := w.Status()
			st.Line, st.Stopped = stationstatus.LineStopped, stationstatus.StoppedUnknown
			return st
		}
	}).WithUsers()
	for login, want := range map[string]bool{"huong": true, "nam": false} {
		page := w.Login(login).Get("/trang-thai").Is(http.StatusOK)
		page.MustContain("Trưởng trạm gọi tỉnh")
		if got := strings.Contains(page.Body, `action="/trang-thai/giay-moi"`); got != want {
			t.Errorf("the form for %s: got %t, want %t", login, got, want)
		}
	}
}

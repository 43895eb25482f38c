package adminpages_test

import (
	"net/http"
	"strings"
	"testing"

	"tramxa/appliance/access"
	"tramxa/appliance/population"
	"tramxa/localui/stationpages"
	"tramxa/localui/stationpages/adminpages"
	"tramxa/localui/stationpages/pagekit"
	"tramxa/localui/stationpages/pagetest"
)

// districtOnly is the Enrollment of a station that has a district's address but not a hub's.
type districtOnly struct{ adminpages.Enrollment }

func (districtOnly) Keys() string                 { return adminpages.KeysHere }
func (districtOnly) Refused() error               { return nil }
func (districtOnly) JoinRoles() []population.Role { return access.Head }

func TestJoinFormIsShownOnlyToThoseWhoMayJoin(t *testing.T) {
	w := pagetest.New(t, func(w *pagetest.Station, o *stationpages.Options) {
		o.Enrollment = districtOnly{}
		o.Status = func() pagekit.Status {
			st := w.Status()
			st.Line, st.Stopped = pagekit.LineStopped, pagekit.StoppedUnknown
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

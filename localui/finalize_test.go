package localui_test

import (
	"context"
	"net/http"
	"net/url"
	"strings"
	"testing"

	"tramxa/appliance/lib/i18n"
	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/localui/stationpages"
)

func TestFinalizePage(t *testing.T) {
	state := stationpages.FinalizeHub
	w := newWorld(t, func(w *world, o *stationpages.Options) {
		o.Care.FinalizeState = func() stationpages.FinalizeState { return state }
		o.Care.Finalize = func(context.Context) error {
			if state != stationpages.FinalizeReady {
				return i18n.NewError("Tỉnh chưa xong.", "")
			}
			state = stationpages.FinalizeDone
			return w.station.Store().Raise(register.Newest())
		}
	}).withUsers()
	officer, head := w.as("nam"), w.as("huong")

	officer.get("/").is(http.StatusOK).has(`href="/hoan-tat"`)
	officer.get("/hoan-tat").is(http.StatusOK).has("Đang chờ tỉnh")
	head.get("/thon/"+population.NewID(12, 1).String()).is(http.StatusConflict).has("chưa hoàn tất cập nhật", "Đang chờ tỉnh")
	head.post("/hoan-tat", url.Values{}).is(http.StatusUnprocessableEntity).has("Chưa hoàn tất.", "Tỉnh chưa xong.")

	state = stationpages.FinalizeReady
	if page := officer.get("/hoan-tat").has("Trưởng trạm hoặc kỹ thuật viên"); strings.Contains(page.body, `action="/hoan-tat"`) {
		t.Error("an officer is offered the button")
	}
	officer.post("/hoan-tat", url.Values{}).is(http.StatusForbidden)
	head.get("/ky-thuat").has(`href="/hoan-tat"`)
	head.get("/hoan-tat").has(`action="/hoan-tat"`, "không quay về phiên bản trước")
	head.post("/hoan-tat", url.Values{})
	head.get("/hoan-tat").has("Đã hoàn tất cập nhật")
	if strings.Contains(officer.get("/").body, "/hoan-tat") {
		t.Error("the home page still asks to finalize")
	}
}

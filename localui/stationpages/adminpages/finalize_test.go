package adminpages_test

import (
	"context"
	"net/http"
	"net/url"
	"strings"
	"testing"

	"tramxa/appliance/access"
	"tramxa/appliance/lib/i18n"
	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/localui/stationpages"
	"tramxa/localui/stationpages/adminpages"
	"tramxa/localui/stationpages/pagekit"
	"tramxa/localui/stationpages/pagetest"
)

// finalizer is an Installation that can be finalized in the state FinalizeReady.
type finalizer struct {
	adminpages.Installation
	w     *pagetest.Station
	state *pagekit.FinalizeState
}

func (finalizer) Moved() bool                            { return false }
func (f finalizer) FinalizeState() pagekit.FinalizeState { return *f.state }

func (f finalizer) Finalize(context.Context, access.Caller) error {
	if *f.state != pagekit.FinalizeReady {
		return i18n.NewError("Tỉnh chưa xong.", "")
	}
	*f.state = pagekit.FinalizeDone
	return f.w.App.Store().RaiseLevel(register.MaxLevel())
}

func TestFinalizePage(t *testing.T) {
	state := pagekit.FinalizeHub
	w := pagetest.NewAtLevel(t, 2, func(w *pagetest.Station, o *stationpages.Options) {
		o.Maintenance.Installation = finalizer{w: w, state: &state}
	}).WithUsers()
	officer, head := w.Login("nam"), w.Login("huong")

	officer.Get("/").Is(http.StatusOK).MustContain(`href="/hoan-tat"`)
	officer.Get("/hoan-tat").Is(http.StatusOK).MustContain("Đang chờ tỉnh")
	head.Get("/thon/"+population.NewID(12, 1).String()).Is(http.StatusConflict).MustContain("chưa hoàn tất cập nhật", "Đang chờ tỉnh")
	head.Post("/hoan-tat", url.Values{}).Is(http.StatusUnprocessableEntity).MustContain("Chưa hoàn tất.", "Tỉnh chưa xong.")

	state = pagekit.FinalizeReady
	if page := officer.Get("/hoan-tat").MustContain("Trưởng trạm hoặc kỹ thuật viên"); strings.Contains(page.Body, `action="/hoan-tat"`) {
		t.Error("an officer is offered the button")
	}
	officer.Post("/hoan-tat", url.Values{}).Is(http.StatusForbidden)
	head.Get("/ky-thuat").MustContain(`href="/hoan-tat"`)
	head.Get("/hoan-tat").MustContain(`action="/hoan-tat"`, "không quay về phiên bản trước")
	head.Post("/hoan-tat", url.Values{})
	head.Get("/hoan-tat").MustContain("Đã hoàn tất cập nhật")
	if strings.Contains(officer.Get("/").Body, "/hoan-tat") {
		t.Error("the home page still asks to finalize")
	}
}

package slippages_test

import (
	"net/http"
	"strings"
	"testing"

	"tramxa/localui/stationpages"
	"tramxa/localui/stationpages/pagetest"
)

// The home page warns if the hub serves an altered app.
func TestAlteredAppWarning(t *testing.T) {
	altered := false
	w := pagetest.New(t, pagetest.WithPhones, func(_ *pagetest.Station, o *stationpages.Options) {
		o.Phones.Altered = func() bool { return altered }
		o.Phones.Unknown = o.Phones.Altered
	}).WithUsers()
	b := w.Login("nam")
	const warning = "khác bản đã ký"
	if strings.Contains(b.Get("/").Is(http.StatusOK).Text(), warning) {
		t.Error("a warning about nothing")
	}
	altered = true
	b.Get("/").Is(http.StatusOK).MustContain(warning)
	b.Get("/dien-thoai").Is(http.StatusOK).MustContain("trạm chưa kiểm tra được")
}

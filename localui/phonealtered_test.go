package localui_test

import (
	"net/http"
	"strings"
	"testing"

	"tramxa/localui/stationpages"
)

// TestAnAlteredAppIsTold: the first page warns before the next phone is invited.
func TestAnAlteredAppIsTold(t *testing.T) {
	altered := false
	w := newWorld(t, withPhones, func(_ *world, o *stationpages.Options) {
		o.Phones.Altered = func() bool { return altered }
		o.Phones.Unknown = o.Phones.Altered
	}).withUsers()
	b := w.as("nam")
	const warning = "khác bản đã ký"
	if strings.Contains(b.get("/").is(http.StatusOK).text(), warning) {
		t.Error("a warning about nothing")
	}
	altered = true
	b.get("/").is(http.StatusOK).has(warning)
	b.get("/dien-thoai").is(http.StatusOK).has("trạm chưa kiểm tra được")
}

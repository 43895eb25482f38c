package localui_test

import (
	"net/http"
	"net/url"
	"strings"
	"testing"

	"tramxa/appliance/lib/cryptfile"
	"tramxa/appliance/register"
	"tramxa/localui/stationpages"
)

func TestAStationShowsItsFiguresAndPlacesItsHamlets(t *testing.T) {
	papers, err := cryptfile.Open(t.TempDir(), make([]byte, 32), nil)
	if err != nil {
		t.Fatal(err)
	}
	w := newWorld(t, func(_ *world, o *stationpages.Options) { o.Papers = papers }).withUsers()
	b := w.as("nam")
	b.get("/thong-ke").is(http.StatusOK).has("chưa có ai")
	w.family()
	for _, page := range []string{"/thong-ke", "/du-bao", "/nien-giam"} {
		b.get(page).is(http.StatusOK).has("Tháp dân số", "chưa chốt sổ")
	}
	var hamlet string
	w.view(func(v *register.View) { hamlet = v.Areas()[0].Hamlet })
	b.get("/ban-do").has(hamlet, "Thôn chưa đặt vị trí")
	b.post("/ban-do/thon", url.Values{"thon." + hamlet: {"gần suối"}}).is(http.StatusUnprocessableEntity).has("Cần vĩ độ", `value="gần suối"`)
	if page := b.post("/ban-do/thon", url.Values{"thon." + hamlet: {"13,9718 108,0151"}}).is(http.StatusOK); strings.Contains(page.body, "Thôn chưa đặt vị trí") {
		t.Error("the hamlet still has no place")
	}
	b.get("/ban-do/thon").has(`value="13.97180, 108.01510"`)
	w.as("tho").get("/thong-ke").is(http.StatusForbidden)
}

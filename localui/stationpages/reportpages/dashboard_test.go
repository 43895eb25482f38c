package reportpages_test

import (
	"net/http"
	"net/url"
	"strings"
	"testing"

	"tramxa/appliance/lib/cryptfile"
	"tramxa/appliance/register"
	"tramxa/localui/stationpages"
	"tramxa/localui/stationpages/pagetest"
)

func TestDashboardAndHamletPoints(t *testing.T) {
	papers, err := cryptfile.Open(t.TempDir(), make([]byte, 32), nil)
	if err != nil {
		t.Fatal(err)
	}
	w := pagetest.New(t, func(_ *pagetest.Station, o *stationpages.Options) { o.Documents = papers }).WithUsers()
	b := w.Login("nam")
	b.Get("/thong-ke").Is(http.StatusOK).MustContain("chưa có ai")
	w.AddFamily()
	for _, page := range []string{"/thong-ke", "/du-bao", "/nien-giam"} {
		b.Get(page).Is(http.StatusOK).MustContain("Tháp dân số", "chưa chốt sổ")
	}
	var hamlet string
	w.View(func(v *register.View) { hamlet = v.Areas()[0].Hamlet })
	b.Get("/ban-do").MustContain(hamlet, "Thôn chưa đặt vị trí")
	b.Post("/ban-do/thon", url.Values{"thon." + hamlet: {"gần suối"}}).Is(http.StatusUnprocessableEntity).MustContain("Cần vĩ độ", `value="gần suối"`)
	if page := b.Post("/ban-do/thon", url.Values{"thon." + hamlet: {"13,9718 108,0151"}}).Is(http.StatusOK); strings.Contains(page.Body, "Thôn chưa đặt vị trí") {
		t.Error("the hamlet still has no place")
	}
	b.Get("/ban-do/thon").MustContain(`value="13.97180, 108.01510"`)
	w.Login("tho").Get("/thong-ke").Is(http.StatusForbidden)
}

package reportpages_test

import (
	"net/http"
	"net/url"
	"testing"

	"tramxa/localui/stationpages/pagetest"
)

func TestAnyFormOfAHamlet(t *testing.T) {
	w := pagetest.New(t).WithUsers()
	w.AddFamily()
	b := w.Login("huong")
	const hamlet = "Thôn 1"
	ask := "?" + url.Values{"tu": {"1/2027"}, "den": {"02/2027"}, "mau": {"02-DSX"}, "diaban": {"thon:" + hamlet}}.Encode()
	pagetest.CheckPage(t, b.Get("/thang"+ask).Is(http.StatusOK).MustContain("Tháng 01/2027 đến 02/2027"), "vi")
	choose(b, b.Get("/thang?ky=2027-02&diaban=thon:"+url.QueryEscape(hamlet)), "Xem theo biểu 02-DSX").MustContain("02-DSX · ", `class="soft">`+hamlet)
	b.Get("/thang.csv"+ask).Is(http.StatusOK).MustContain("Biểu 02-DSX, từ 01/01/2027 đến 28/02/2027", ", "+hamlet, "số liệu tạm tính")
	b.Get("/thang.pdf" + ask).Is(http.StatusOK).MustBePDF()
	b.Get("/thang?tu=13/2027").Is(http.StatusNotFound).MustContain("Hãy ghi tháng như")
	b.Get("/thang?diaban=thon:none").Is(http.StatusNotFound)
}

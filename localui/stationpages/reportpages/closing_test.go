package reportpages_test

import (
	"net/http"
	"testing"

	"tramxa/localui/stationpages/pagetest"
)

func TestMonthIsClosedOnce(t *testing.T) {
	w := pagetest.New(t).WithUsers()
	ids := w.AddFamily()
	b := w.Login("nam")
	b.Get("/thang?ky=2027-01").Is(http.StatusOK).Has("/thang/khoa?ky=2027-01")
	f := b.Get("/thang/khoa?ky=2027-01").Is(http.StatusOK).Hidden()
	other := b.Get("/thang/khoa?ky=2027-01").Hidden() // a second tab
	b.Post("/thang/khoa", f).Is(http.StatusOK).Has("đã ký, lần 1")
	head := w.Head()
	b.Post("/thang/khoa", f).Is(http.StatusOK)
	b.Post("/thang/khoa", other).Is(http.StatusOK).Has("đã ký, lần 1")
	if w.Head() != head {
		t.Fatal("closed twice")
	}
	f = b.Get("/thang/khoa?ky=2027-02").Hidden()
	f.Set("ky", "2027-03")
	b.Post("/thang/khoa", f).Is(http.StatusUnprocessableEntity).Has("Tháng 03/2027 chưa hết")
	_, f = pagetest.OpenForm(b, "/ghi/chuyen-di?ho="+ids[0].String(), map[string]string{"date": "20/01/2027", "persons": ids[3].String(), "to": "Huế"})
	b.Post("/ghi/chuyen-di", f).Is(http.StatusOK).Has("ghi muộn, tính vào 02/2027")
}

// The signing page requires a period.
func TestClosingNeedsAMonth(t *testing.T) {
	b := pagetest.New(t).WithUsers().Login("nam")
	b.Get("/thang/khoa").Is(http.StatusNotFound)
	b.Get("/thang/khoa?ky=2027-02").Is(http.StatusOK).Has("02/2027")
}

package reportpages_test

import (
	"net/http"
	"strings"
	"testing"

	"tramxa/localui/stationpages/pagetest"
)

//ci:race
func TestMonthIsClosedOnce(t *testing.T) {
	w := pagetest.New(t).WithUsers()
	ids := w.AddFamily()
	b := w.Login("nam")
	b.Get("/thang?ky=2027-01").Is(http.StatusOK).MustContain("/thang/khoa?ky=2027-01")
	f := b.Get("/thang/khoa?ky=2027-01").Is(http.StatusOK).HiddenFields()
	other := b.Get("/thang/khoa?ky=2027-01").HiddenFields() // a second tab
	b.Post("/thang/khoa", f).Is(http.StatusOK).MustContain("đã ký, lần 1")
	head := w.LastSeq()
	b.Post("/thang/khoa", f).Is(http.StatusOK)
	b.Post("/thang/khoa", other).Is(http.StatusOK).MustContain("đã ký, lần 1")
	if w.LastSeq() != head {
		t.Fatal("closed twice")
	}
	f = b.Get("/thang/khoa?ky=2027-02").HiddenFields()
	f.Set("ky", "2027-03")
	b.Post("/thang/khoa", f).Is(http.StatusUnprocessableEntity).MustContain("Tháng 03/2027 chưa hết")
	_, f = pagetest.OpenForm(b, "/ghi/chuyen-di?ho="+ids[0].String(), map[string]string{"date": "20/01/2027", "persons": ids[3].String(), "to": "Huế"})
	b.Post("/ghi/chuyen-di", f).Is(http.StatusOK).MustContain("ghi muộn, tính vào 02/2027")
}

// The signing page requires a period.
func TestClosingNeedsAMonth(t *testing.T) {
	b := pagetest.New(t).WithUsers().Login("nam")
	b.Get("/thang/khoa").Is(http.StatusNotFound)
	b.Get("/thang/khoa?ky=2027-02").Is(http.StatusOK).MustContain("02/2027")
}

func TestEarliestUnsignedMonthComesFirst(t *testing.T) {
	w, _ := pagetest.NewOpenedOn(t, pagetest.Day(2026, 12, 1))
	b := w.Login("nam")
	const link = `href="/thang/khoa?ky=2026-12&amp;ky-chung=1"`
	b.Get("/").MustContain("Tháng 12/2026 chưa chốt", link)
	b.Get("/thang/khoa?ky=2027-01").MustContain("chốt luôn tháng 12/2026 mà", link)
	b.Get("/thang/khoa?ky=2027-02").MustContain("chốt luôn tháng 12/2026 – 01/2027 mà", link)
	if strings.Contains(b.Get("/thang/khoa?ky=2026-12").Body, "chốt luôn") {
		t.Error("the first month warns of earlier months")
	}
	b.SignReport("2027-02").MustContain("đã ký, lần 1")
}

func TestSignersArePrefilled(t *testing.T) {
	w, _ := pagetest.NewOpenedOn(t, pagetest.Day(2026, 11, 1))
	b := w.Login("nam")
	sign := func(month, maker, head string) {
		f := b.Get("/thang/khoa?ky=" + month).HiddenFields()
		f.Set("nguoi-lap", maker)
		f.Set("truong-tram", head)
		b.Post("/thang/khoa", f).MustContain("đã ký, lần 1")
	}
	check := func(period, maker, head string) {
		t.Helper()
		const rest = `" autocomplete="off" required`
		b.Get("/thang/khoa?ky="+period).MustContain(`name="nguoi-lap" value="`+maker+rest, `name="truong-tram" value="`+head+rest)
	}
	check("2026-11", "Trần Văn Nam", "Nguyễn Thị Hương")
	sign("2026-11", "Lê Thị Mai", "Đỗ Văn Sơn")
	sign("2026-12", "Cao Thị Lý", "Tô Văn Hà")
	check("2026-11", "Lê Thị Mai", "Đỗ Văn Sơn")
	check("2026-Q4", "Cao Thị Lý", "Tô Văn Hà")
	check("2027-01", "Cao Thị Lý", "Tô Văn Hà")
}

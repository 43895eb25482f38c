package adminpages_test

import (
	"net/http"
	"net/url"
	"strings"
	"testing"
	"time"

	"tramxa/appliance/population"
	"tramxa/appliance/reporting/calendar"
	"tramxa/localui/stationpages"
	"tramxa/localui/stationpages/pagekit"
	"tramxa/localui/stationpages/pagetest"
)

func withClock(w *pagetest.Station, o *stationpages.Options) {
	o.Clock = w.App
}

// A station worked in the wrong year. Once its clock is right it signs nothing until the
// officer confirms the date, and then lists what was dated in that year.
func TestOfficerCorrectsWrongYear(t *testing.T) {
	w := pagetest.New(t, withClock).WithUsers()
	ids := w.AddFamily()
	b := w.Login("nam")
	closing := b.Get("/thang/khoa?ky=2027-01").HiddenFields()
	w.ClockOffset.Store(int64(366 * 24 * time.Hour))
	w.MustRecord(2, population.Death{Person: ids[3], Date: pagetest.Day(2028, 3, 19)})
	w.ClockOffset.Store(0)

	b.Get("/bien-dong").MustContain("Đồng hồ máy này chỉ 09:00 20/03/2027, chưa tin được")
	b.Post("/thang/khoa", closing).Is(http.StatusUnprocessableEntity).MustContain("Xác nhận ngày giờ của máy")
	form := b.Get("/ngay-gio").MustContain("sớm hơn lần trước (09:00 20/03/2028)").HiddenFields()
	w.Login("kiem").Post("/ngay-gio", form).Is(http.StatusForbidden)
	b.Post("/ngay-gio", url.Values{"dung": {"1"}}).Is(http.StatusUnprocessableEntity).MustContain("đã đổi từ lúc mở trang")
	b.Post("/ngay-gio", url.Values{"ngay": {"03/2027"}, "gio": {"9"}}).Is(http.StatusUnprocessableEntity).MustContain("ghi đủ")
	b.Post("/ngay-gio", url.Values{"ngay": {"20/03/2017"}, "gio": {"9"}}).Is(http.StatusUnprocessableEntity).MustContain("xem lại năm")
	b.Post("/ngay-gio", form).Is(http.StatusOK).MustContain("bây giờ là 09:00 20/03/2027", "Việc ghi ngày sau hôm nay", "19/03/2028")
	if home := b.Get("/").MustContain(">20/03/2027<", "1 việc ghi ngày sau hôm nay").Text(); strings.Contains(home, "chưa tin được") {
		t.Error("the warning stays after the confirmation")
	}
	b.Post("/ngay-gio", url.Values{"ngay": {"21/3/2027"}, "gio": {"14h30"}}).Is(http.StatusOK).MustContain("bây giờ là 14:30 21/03/2027")
	b.SignReport("2027-01").Is(http.StatusOK).MustContain("đã ký", "21/03/2027")
}

func TestLoginAsksForDateAfterDeadBattery(t *testing.T) {
	w := pagetest.New(t, withClock).WithUsers()
	ids := w.AddFamily()
	b := w.Login("nam")
	login := func(name string) url.Values {
		return url.Values{"_login": {name}, "_password": {pagetest.Password}, "next": {"/bien-dong"}}
	}
	const question = "Hôm nay là ngày nào?"
	w.ClockOffset.Store(int64(-17 * 365 * 24 * time.Hour))
	if strings.Contains(b.Post("/dang-nhap", login("kiem")).Text(), question) {
		t.Error("got the question for a user who may not answer, want the next page")
	}
	form := b.Post("/dang-nhap", login("nam")).MustContain(question).HiddenFields()
	form.Set("gio", "8:00")
	form.Set("ngay", "23/03/2028")
	b.Post("/ngay-gio", form).Is(http.StatusUnprocessableEntity).MustContain(question, "nếu đúng thì bấm lần nữa")
	form.Set("ngay", "23/03/2027")
	b.Post("/ngay-gio", form).Is(http.StatusOK)
	if st := w.App.Status(); !st.Trusted || st.Today != pagetest.Day(2027, 3, 23) {
		t.Fatalf("got %v, trusted %v; want 2027-03-23, true", st.Today, st.Trusted)
	}
	w.MustRecord(2, population.Death{Person: ids[3], Date: pagetest.Day(2027, 3, 23)})
	if strings.Contains(b.Post("/dang-nhap", login("nam")).Text(), question) {
		t.Error("got the question again, want the next page")
	}
}

// withHolidays is a province with two holidays, and a shorter deadline from February.
type withHolidays struct{ pagekit.NoProvince }

func (withHolidays) ProvinceCalendar() calendar.Calendar {
	return calendar.Calendar{Rules: []calendar.Rule{{From: population.MonthPeriod(2027, 2), Days: 3}},
		Holidays: []population.Date{pagetest.Day(2027, 2, 5), pagetest.Day(2027, 3, 2)}}
}

func TestTheClosingPageUsesTheProvincesCalendar(t *testing.T) {
	w := pagetest.New(t, func(_ *pagetest.Station, o *stationpages.Options) { o.Province = withHolidays{} }).WithUsers()
	w.AddFamily()
	b := w.Login("nam")
	b.Get("/thang/khoa?ky=2027-01").MustContain("Hạn nộp: 22/02/2027, đã quá hạn") // the circular's 15 working days, and a holiday
	b.Get("/thang/khoa?ky=2027-02").MustContain("Hạn nộp: 04/03/2027, đã quá hạn") // 1, 3 and 4 March
}

package localui_test

import (
	"net/http"
	"net/url"
	"strings"
	"testing"
	"time"

	"tramxa/appliance/population"
	"tramxa/appliance/reporting/calendar"
	"tramxa/localui/stationpages"
)

func withClock(w *world, o *stationpages.Options) {
	o.Clock = &stationpages.Clock{Status: w.station.Clock().Status, Confirm: w.station.ConfirmClock}
}

// A station worked in the wrong year. Once its clock is right it signs nothing until the
// officer confirms the date, and then lists what was dated in that year.
func TestTheOfficerEndsAWrongYear(t *testing.T) {
	w := newWorld(t, withClock).withUsers()
	ids := w.family()
	b := w.as("nam")
	closing := b.get("/thang/khoa?ky=2027-01").hidden()
	w.late.Store(int64(366 * 24 * time.Hour))
	w.must(2, population.Death{Person: ids[3], Date: day(2028, 3, 19)})
	w.late.Store(0)

	b.get("/bien-dong").has("Đồng hồ máy này chỉ 09:00 20/03/2027, chưa tin được")
	b.post("/thang/khoa", closing).is(http.StatusUnprocessableEntity).has("Xác nhận ngày giờ của máy")
	form := b.get("/ngay-gio").has("sớm hơn lần trước (09:00 20/03/2028)").hidden()
	w.as("kiem").post("/ngay-gio", form).is(http.StatusForbidden)
	b.post("/ngay-gio", url.Values{"dung": {"1"}}).is(http.StatusUnprocessableEntity).has("đã đổi từ lúc mở trang")
	b.post("/ngay-gio", url.Values{"ngay": {"03/2027"}, "gio": {"9"}}).is(http.StatusUnprocessableEntity).has("ghi đủ")
	b.post("/ngay-gio", url.Values{"ngay": {"20/03/2017"}, "gio": {"9"}}).is(http.StatusUnprocessableEntity).has("xem lại năm")
	b.post("/ngay-gio", form).is(http.StatusOK).has("bây giờ là 09:00 20/03/2027", "Bản ghi có ngày sau hôm nay", "19/03/2028")
	if home := b.get("/").has(">20/03/2027<", "1 bản ghi có ngày sau hôm nay").text(); strings.Contains(home, "chưa tin được") {
		t.Error("the warning stays after the confirmation")
	}
	b.post("/ngay-gio", url.Values{"ngay": {"21/3/2027"}, "gio": {"14h30"}}).is(http.StatusOK).has("bây giờ là 14:30 21/03/2027")
	b.sign("2027-01").is(http.StatusOK).has("đã ký", "21/03/2027")
}

func TestTheClosingPageUsesTheProvincesCalendar(t *testing.T) {
	w := newWorld(t, func(_ *world, o *stationpages.Options) {
		o.Calendar = func() calendar.Calendar {
			return calendar.Calendar{Rules: []calendar.Rule{{From: population.MonthPeriod(2027, 2), Days: 3}},
				Holidays: []population.Date{day(2027, 2, 5), day(2027, 3, 2)}}
		}
	}).withUsers()
	w.family()
	b := w.as("nam")
	b.get("/thang/khoa?ky=2027-01").has("Hạn nộp: 22/02/2027") // the circular's 15 working days, and a holiday
	b.get("/thang/khoa?ky=2027-02").has("Hạn nộp: 04/03/2027") // 1, 3 and 4 March
}

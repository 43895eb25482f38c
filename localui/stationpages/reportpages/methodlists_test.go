package reportpages_test

import (
	"fmt"
	"net/http"
	"net/url"
	"strconv"
	"strings"
	"testing"
	"time"

	"tramxa/appliance/population"
	"tramxa/appliance/reporting/report"
	"tramxa/appliance/synthetic/appliancetest"
	"tramxa/localui/stationpages/pagetest"
)

// newMergedCommune returns a station with one couple in each of 54 areas, three to a hamlet. Areas 1 to 18, except 2,
// have their family planning list.
func newMergedCommune(t *testing.T) *pagetest.Station {
	w := pagetest.New(t, pagetest.WithLists, pagetest.WithSlips).WithUsers()
	opened := pagetest.Day(2027, 1, 1)
	for area := uint32(1); area <= 54; area++ {
		if area > 1 {
			w.MustRecord(1, population.AreaDefined{Number: area, Unit: 23764, Hamlet: fmt.Sprint("Thôn ", (area+2)/3), Date: opened})
		}
		wife := w.RecordConfirmed(population.HouseholdOpened{Type: population.KindFamily, Area: w.AreaID(area), Number: population.HouseholdNumber{Number: 1}, Date: opened,
			Members: []population.Member{
				appliancetest.Member("Lê Văn An", population.RelHead, population.Male, pagetest.Day(1988, 5, 2), population.Married),
				appliancetest.Member("Nguyễn Thị Lan", population.RelSpouse, population.Female, pagetest.Day(1990, 6, 3), population.Married),
			}}).IDs[2]
		if area <= 18 && area != 2 {
			w.RecordConfirmed(population.ContraceptionStarted{Person: wife, Method: 1, How: 3, Date: opened})
		}
	}
	return w
}

func TestUnlistedAreasAreNamedUntilConfirmed(t *testing.T) {
	w := newMergedCommune(t)
	b := w.Login("nam")
	const all = "37 người vợ chưa rõ biện pháp vì địa bàn 2, 19–54 (Thôn 1, Thôn 7, Thôn 8 và 10 thôn khác) chưa có danh sách KHHGĐ"
	b.Get("/thang?ky=2027-Q1").MustContain("trong đó chưa rõ 37")
	b.Get("/").MustContain(all, `<li class="open next" id="buoc-health">`)
	b.Get("/thang/khoa?ky=2027-01").MustContain(all)
	b.Get("/khhgd").MustContain("Địa bàn 54 · Thôn 18 · 1 người vợ chưa rõ")

	post := func(action string, areas ...uint32) pagetest.Response {
		form := url.Values{"viec": {action}}
		for _, area := range areas {
			form.Add("dia-ban", strconv.FormatUint(uint64(w.AreaID(area)), 10))
		}
		return b.Post("/khhgd", form)
	}
	post("xac-nhan").Is(http.StatusUnprocessableEntity).MustContain("Hãy đánh dấu ít nhất một địa bàn")
	b.Post("/khhgd", url.Values{"viec": {"xac-nhan"}, "dia-ban": {"12345"}}).Is(http.StatusBadRequest)
	w.Login("kiem").Post("/khhgd", url.Values{"viec": {"xac-nhan"}}).Is(http.StatusForbidden)

	areas := []uint32{2}
	for area := uint32(19); area <= 54; area++ {
		areas = append(areas, area)
	}
	post("xac-nhan", areas...).Is(http.StatusOK).MustContain("Đã lưu", "Không có người vợ nào chưa rõ")
	b.Get("/").MustContain(`<li class="done" id="buoc-health">`)
	if strings.Contains(b.Get("/thang?ky=2027-Q1").Body, "trong đó chưa rõ") {
		t.Error("got unknown wives after the confirmation, want none")
	}

	post("rut-lai", 20).Is(http.StatusOK)
	b.Get("/").MustContain("1 người vợ chưa rõ biện pháp vì địa bàn 20 (Thôn 7) chưa có")
	b.Get("/thang?ky=2027-Q1").MustContain("trong đó chưa rõ 1")

	post("rut-lai", 23, 26, 29).Is(http.StatusOK)
	b.Get("/").MustContain("(Thôn 7, Thôn 8, Thôn 9, Thôn 10)")
}

// Of 54 wives, 17 use a method. The other 37 live in areas without a list.
func TestPagesExplainTheUnknownWives(t *testing.T) {
	w := newMergedCommune(t)
	b := w.Login("nam")
	const note, jargon = "Ở địa bàn chưa có danh sách KHHGĐ, sổ chưa biết người vợ nào", "mục II khi mở sổ"
	const link = `<a href="/khhgd">Xem các địa bàn chưa có danh sách KHHGĐ</a>`

	omits(b.Get("/thang?ky=2027-Q1").MustContain(note, link), t, jargon)
	omits(w.Login("kiem").Get("/thang?ky=2027-Q1").MustContain(note), t, link)
	b.Get("/thang.csv?ky=2027-Q1").MustContain(jargon)

	list := b.Get("/thang?ky=2027-Q1&so=" + report.UnclassifiedPrefix + "19")
	omits(list.MustContain("chưa rõ vì ở địa bàn chưa có danh sách KHHGĐ: 37 người", "<p>"+link+"</p>"), t, jargon)

	b.Get("/thang/cong-van?ky=2027-Q1").MustContain("(biểu ghi 37, trong đó chưa rõ 37)")
}

func TestSigningAQuarterWarnsThatALaterListComesTooLate(t *testing.T) {
	w := newMergedCommune(t)
	w.ClockOffset.Store(int64(20 * 24 * time.Hour))
	b := w.Login("nam")

	omits(b.Get("/thang/khoa?ky=2027-02").MustContain("37 người vợ chưa rõ"), t, "Danh sách nhập sau")

	const warning = "Danh sách nhập sau khi chốt tháng 03/2027 không sửa được báo cáo Quý 1/2027."
	for _, period := range []string{"2027-03", "2027-Q1"} {
		if got := strings.Count(b.Get("/thang/khoa?ky="+period).Body, warning); got != 1 {
			t.Errorf("%s: got the warning %d times, want once", period, got)
		}
		b.SignReport(period).Is(http.StatusOK)
	}
}

// The officer has entered no collaborator, and has a slip only for February.
func TestMonthsWithoutSlipsAreNamedAtSigning(t *testing.T) {
	w := pagetest.New(t, pagetest.WithSlips).WithUsers()
	w.AddFamily()
	b := w.Login("nam")
	b.Get("/thang/khoa?ky=2027-01").MustContain("1 địa bàn chưa có phiếu thu tin")
	b.SignReport("2027-01").Is(http.StatusOK)

	b.Post(w.SlipURL(), pagetest.SlipRow("3", "a", "ho", "12", "nguoi", "3", "date", "6")).Is(http.StatusOK)
	b.ApproveSlip(w.SlipURL())
	if strings.Contains(b.Get("/thang/khoa?ky=2027-02").Body, "chưa có phiếu") {
		t.Error("got a warning about February's slips, want none")
	}

	b.SignReport("2027-02").Is(http.StatusOK)
	w.ClockOffset.Store(int64(20 * 24 * time.Hour))
	b.SignReport("2027-03").Is(http.StatusOK)
	b.Get("/thang/khoa?ky=2027-Q1").MustContain("Tháng 01, 03/2027 chưa có phiếu thu tin nào")
}

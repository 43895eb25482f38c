package bookpages_test

import (
	"strings"
	"testing"

	"tramxa/appliance/population"
	"tramxa/localui/stationpages/pagetest"
)

func TestEmptyMonthOffersWorkingMonth(t *testing.T) {
	w := pagetest.New(t).WithUsers()
	w.AddFamily() // opens the book in January
	b := w.Login("nam")
	b.Get("/bien-dong?ky=2026-12").MustContain(`href="/bien-dong?ky=2027-01">Xem tháng 01/2027`)
	w.MustRecord(1, population.PeriodClosed{Period: population.PeriodOf(pagetest.Day(2027, 1, 1))})
	b.Get("/bien-dong").MustContain("Tháng 02/2027", "Xem tháng 01/2027", "Xem tháng 03/2027")
}

func TestEventsKeepMonthAndKind(t *testing.T) {
	w := pagetest.New(t).WithUsers()
	ids := w.AddFamily()
	w.RecordConfirmed(population.Death{Person: ids[3], Date: pagetest.Day(2027, 2, 1)})
	b := w.Login("nam")
	b.Get("/bien-dong?ky=2027-02").MustContain("Tháng 02/2027", `href="/bien-dong?ky=2027-02&amp;loai=death"`)
	b.Get("/bien-dong?ky=2027-02&loai=death").MustContain("Nguyễn Thị Chi", `rel="prev" href="/bien-dong?ky=2027-01&amp;loai=death"`)
	b.Get("/bien-dong?ky=2027-01&loai=death").MustContain("Tháng này không có việc loại này")
}

func TestEventsLinkToHealthEntries(t *testing.T) {
	w := pagetest.New(t).WithUsers()
	wife := w.AddFamily()[2]
	b := w.Login("nam")
	w.SubmitHealthForm(b, "tranh-thai", wife, map[string]string{"date": "05/03/2027", "method": "5"})
	const path, note = "/bien-dong?ky=2027-03", "KHHGĐ và sức khỏe xem riêng"
	if got := b.Get(path).MustContain(note, "loai=contraception_started").Text(); strings.Contains(got, "chưa có biến động nào") {
		t.Errorf("officer: got %q, want the month not to be called empty", got)
	}
	if got := w.Login("kiem").Get(path).Text(); strings.Contains(got, note) {
		t.Errorf("auditor: got %q, want no link to health entries", got)
	}
}

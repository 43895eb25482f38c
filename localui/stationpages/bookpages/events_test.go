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
	b.Get("/bien-dong").MustContain(`href="/bien-dong?ky=2027-01">Xem tháng 01/2027`)
	w.MustRecord(1, population.PeriodClosed{Period: population.PeriodOf(pagetest.Day(2027, 1, 1))})
	b.Get("/bien-dong").MustContain("Xem tháng 01/2027", "Xem tháng 02/2027")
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

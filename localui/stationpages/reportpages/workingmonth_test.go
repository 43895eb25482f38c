package reportpages_test

import (
	"regexp"
	"strings"
	"testing"

	"tramxa/appliance/population"
	"tramxa/localui/stationpages"
	"tramxa/localui/stationpages/pagetest"
	"tramxa/replication/stationstatus"
)

// The slips and the report open on the oldest unsigned month. The due dates are the 15th weekday
// after the month.
func TestWorkingMonth(t *testing.T) {
	day := pagetest.Day
	var today population.Date
	var trusted bool
	w := pagetest.New(t, pagetest.WithSlips, func(w *pagetest.Station, o *stationpages.Options) {
		o.Status = func() stationstatus.Status {
			st := w.Status()
			st.Today, st.Trusted = today, trusted
			return st
		}
	}).WithUsers()
	today, trusted = day(2027, 3, 20), true
	b := w.Login("nam")
	heading, tags := regexp.MustCompile(`(?s)<h1>(.*)</h1>`), regexp.MustCompile(`<[^>]*>`)
	check := func(path, want string) {
		t.Helper()
		got := tags.ReplaceAllString(heading.FindStringSubmatch(b.Get(path).Is(200).Body)[1], "")
		if got = strings.TrimSpace(strings.Replace(got, " chưa chốt", "", 1)); !strings.HasSuffix(got, want) {
			t.Errorf("%s on %v: got %q, want it to end in %q", path, today, got, want)
		}
	}
	both := func(want string) {
		t.Helper()
		check("/phieu-thu-tin", want)
		check("/thang", want)
	}
	check("/phieu-thu-tin", "03/2027") // an empty book owes no report

	open := func(number uint32, date population.Date) {
		w.RecordConfirmed(population.HouseholdOpened{Type: population.KindFamily, Area: w.AreaID(1), Number: population.HouseholdNumber{Number: number}, Date: date,
			Members: []population.Member{pagetest.Resident("Lê Văn An", population.RelHead, population.Male, 1970)}})
	}
	open(1, day(2026, 12, 10))
	today = day(2026, 12, 10)
	both("12/2026 Hạn nộp: 21/01/2027")
	today = day(2027, 1, 21)
	both("12/2026 Hạn nộp: 21/01/2027")
	today = day(2027, 1, 22)
	both("12/2026 ⚠ Hạn nộp: 21/01/2027, đã quá hạn")
	today = day(2028, 6, 1)
	b.Get("/phieu-thu-tin").MustContain(`<option value="2026-12" selected>`)
	b.Get("/theo-thon").MustContain(`<option value="2026-12" selected>`)
	trusted = false
	both("12/2026 Hạn nộp: 21/01/2027")

	today, trusted = day(2027, 3, 20), true
	check("/thang?ky=2027-01", "01/2027 ⚠ Hạn nộp: 19/02/2027, đã quá hạn")
	b.SignReport("2026-12")
	both("01/2027 ⚠ Hạn nộp: 19/02/2027, đã quá hạn")
	check("/phieu-thu-tin?ky=2026-12", "12/2026")
	b.SignReport("2027-01")
	b.SignReport("2027-02")
	both("03/2027 Hạn nộp: 21/04/2027")

	today = day(2027, 2, 1) // the clock is behind the book
	check("/phieu-thu-tin", "02/2027")
	b.Get("/thang").Is(200).MustContain("<h1>Tháng 03/2027")
}

// A book that opened before the first monthly form starts with that form's first month.
func TestWorkingMonthHasAForm(t *testing.T) {
	w, _ := pagetest.NewOpenedOn(t, pagetest.Day(2019, 4, 1))
	w.Login("nam").Get("/thang").Is(200).MustContain("<h1>Tháng 03/2022")
}

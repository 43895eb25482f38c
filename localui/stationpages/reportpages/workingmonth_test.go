package reportpages_test

import (
	"cmp"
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
	head := regexp.MustCompile(`(?s)<h1>(.*)</h1>(?:.*id="period">([^<]*))?`)
	// check compares the month of a page, in its picker or else its heading, and the deadline in its heading.
	check := func(path, want string) {
		t.Helper()
		found := head.FindStringSubmatch(b.Get(path).Is(200).Body)
		heading := strings.TrimSpace(pagetest.Tags.ReplaceAllString(found[1], ""))
		month, deadline, _ := strings.Cut(want, " ")
		_, due, _ := strings.Cut(heading, "Hạn nộp")
		if !strings.Contains(cmp.Or(found[2], strings.TrimSuffix(heading, due)), month) || !strings.HasSuffix(heading, deadline) || (due == "") != (deadline == "") {
			t.Errorf("%s on %v: got %q and %q, want %q", path, today, found[2], heading, want)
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
	both("12/2026 ⚠ Hạn nộp: 21/01/2027, đã quá hạn")
	check("/theo-thon", "12/2026")
	check("/thu-lao", "12/2026")
	check("/so-lieu", "4/2026")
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
	b.Get("/thang").Is(200).MustContain(`id="period">Tháng 03/2027`)
}

// A book that opened before the first monthly form starts with that form's first month.
func TestWorkingMonthHasAForm(t *testing.T) {
	w, _ := pagetest.NewOpenedOn(t, pagetest.Day(2019, 4, 1))
	w.Login("nam").Get("/thang").Is(200).MustContain(`id="period">Tháng 03/2022`)
}

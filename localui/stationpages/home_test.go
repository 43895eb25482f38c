package stationpages_test

import (
	"net/http"
	"strings"
	"testing"

	"tramxa/appliance/population"
	"tramxa/localui/stationpages/pagetest"
)

// The home page shows the previous month, with its pending tasks, until the current month has events.
func TestHomeShowsLatestMonthWithEvents(t *testing.T) {
	w := pagetest.New(t).WithUsers()
	ids := w.AddFamily()
	b := w.Login("nam")
	b.Get("/").Is(http.StatusOK).MustContain("Tháng 03/2027")
	birth := func(d population.Date, order uint8) {
		w.MustRecord(2, population.Birth{Household: ids[0], Order: order, Child: population.Member{Relation: population.RelChild,
			Facts: population.Facts{Name: "Gái", Sex: population.Female, Born: d, Ethnicity: 1, Residence: 1, Mother: ids[2]}}})
	}
	birth(pagetest.Day(2027, 2, 20), 2)
	b.Get("/").Is(http.StatusOK).MustContain("Tháng 02/2027", "Tháng 01/2027 chưa chốt")
	w.MustRecord(2, population.Death{Person: ids[3], Date: pagetest.Day(2027, 3, 2)})
	if page := b.Get("/").Is(http.StatusOK).MustContain("Tháng 03/2027"); strings.Contains(page.Body, "Trai, Gái") {
		t.Error("a newborn of a month needs no name yet")
	}
	f := b.Get("/thang/khoa?ky=2027-01").Is(http.StatusOK).HiddenFields()
	b.Post("/thang/khoa", f).Is(http.StatusOK)
	b.Get("/").Is(http.StatusOK).MustContain("Tháng 02/2027 chưa chốt")
}

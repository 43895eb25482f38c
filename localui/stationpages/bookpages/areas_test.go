package bookpages_test

import (
	"net/http"
	"strings"
	"testing"

	"tramxa/appliance/fieldwork/worklist"
	"tramxa/appliance/population"
	"tramxa/localui/stationpages"
	"tramxa/localui/stationpages/pagetest"
)

func TestAreasAreCountedInTheBackground(t *testing.T) {
	var lists *worklist.Keeper
	w := pagetest.New(t, func(_ *pagetest.Station, o *stationpages.Options) {
		lists = worklist.NewKeeper(o.Book, nil, nil)
		o.Worklists = lists
	}).WithUsers()
	defer lists.Close()
	b, area := w.Login("nam"), w.AreaID(1)
	var homes []population.Entry
	for n := range uint32(1001) {
		homes = append(homes, population.HouseholdOpened{ID: population.NewID(area.Mint(), 100+n), Type: population.KindFamily, Area: area,
			Number: population.HouseholdNumber{Number: n + 1}, Date: pagetest.Day(2027, 1, 1), Period: population.MonthPeriod(2027, 1)})
	}
	w.WriteUnchecked(0, homes...)
	b.Get("/dia-ban").Is(http.StatusOK).MustContain("đang đếm", "/dia-ban/"+area.String()+"/chuyen")
	if err := lists.Update(t.Context()); err != nil {
		t.Fatal(err)
	}
	if page := b.Get("/dia-ban").MustContain("1.001"); strings.Contains(page.Body, "đang đếm") {
		t.Error("got “đang đếm” after the count, want only numbers")
	}
}

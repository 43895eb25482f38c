package checkpages_test

import (
	"html"
	"net/http"
	"net/url"
	"regexp"
	"testing"

	"tramxa/appliance/population"
	"tramxa/localui/stationpages/pagetest"
)

func TestSilentAreaLeadsToRound(t *testing.T) {
	w := pagetest.New(t).WithUsers()
	opened := pagetest.Day(2026, 1, 1)
	w.MustRecord(2, population.AreaDefined{Number: 2, Unit: 23764, Hamlet: "Thôn Hai", Date: opened})
	var persons []population.ID
	for n := range 41 { // about ten of 40 men aged 90 die in a year
		persons = append(persons, w.RecordConfirmed(population.HouseholdOpened{Type: population.KindFamily, Area: w.AreaID(uint32(1 + n/40)), Date: opened,
			Number: population.HouseholdNumber{Number: uint32(n + 1)}, Members: []population.Member{pagetest.Member("Lê Văn An", population.RelHead, population.Male, pagetest.Day(1935, 1, 1).AddDays(n))}}).IDs[1])
	}
	b := w.Login("nam")
	b.Get("/chat-luong").MustContain("Chưa đủ căn cứ để nhận xét địa bàn nào")
	for month := range population.Period(13) {
		w.MustRecord(1, population.PeriodClosed{Period: population.PeriodOf(opened) + month})
	}
	page := b.Get("/chat-luong").MustContain("mô hình thống kê", "thấp bất thường: 1. Chưa đủ căn cứ: 1.", "12 tháng, đến 01/2027")
	pagetest.CheckPage(t, page, "vi")

	link := regexp.MustCompile(`/dot/moi[^"]*`)
	if got := link.FindString(w.Login("kiem").Get("/chat-luong").Is(http.StatusOK).Body); got != "" {
		t.Errorf("got %s for an auditor, want no link", got)
	}
	editor, err := url.Parse(html.UnescapeString(link.FindString(page.Body)))
	if err != nil {
		t.Fatal(err)
	}
	form := editor.Query()
	form.Set("ai", html.UnescapeString(b.Get(editor.String()).Is(http.StatusOK).FieldValues().Get("ai")))
	b.Post("/dot/moi", form).Is(http.StatusOK).MustContain("Rà soát sinh, chết: Địa bàn 1", "Còn phải hỏi 40 trong 40", "Từ tháng 02/2026, hộ có mấy người chết?")

	for _, id := range persons[:9] {
		w.RecordConfirmed(population.Death{Person: id, Date: pagetest.Day(2026, 9, 1)})
	}
	b.Get("/chat-luong").MustContain("thấp bất thường: 0. Chưa đủ căn cứ: 1. Chưa thấy bất thường: 1.")
	if got := followCounts(t, w, b)["chet"]; got != 9 {
		t.Errorf("got %d reported deaths with links, want 9", got)
	}
}

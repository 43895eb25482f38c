package slippages_test

import (
	"regexp"
	"strings"
	"testing"

	"tramxa/localui/stationpages/pagetest"
)

func TestSlipListActsOnTheMonthShown(t *testing.T) {
	w, _ := pagetest.NewOpenedOn(t, pagetest.Day(2026, 5, 1), pagetest.WithSlips)
	m := w.Login("nam").Mouse()
	m.Follow("Phiếu thu tin").MustContain(`id="period">Tháng 05/2026`, `href="/phieu-thu-tin?ky=2026-07"`)
	m.Follow("→")
	july := m.Follow("→").MustContain(`id="period">Tháng 07/2026`, "/phieu-thu-tin/2026-07/giao-ban", "/phieu-thu-tin/2026-07/in")
	for _, link := range regexp.MustCompile(`/phieu-thu-tin/(\d+-\d+)/[^"]*`).FindAllStringSubmatch(july.Body, -1) {
		if link[1] != "2026-07" {
			t.Errorf("got the link %s, want one of 2026-07", link[0])
		}
	}
	if got := pagetest.PDFText(t, []byte(m.Follow("In phiếu trắng").Body)); !strings.Contains(got, "07/2026") {
		t.Errorf("got blank slips %q, want those of 07/2026", got)
	}
}

func TestSlipKeepsItsMonthInTheMenu(t *testing.T) {
	w, _ := pagetest.NewOpenedOn(t, pagetest.Day(2026, 5, 1), pagetest.WithSlips)
	b := w.Login("nam")
	for _, page := range []string{w.AreaID(1).String(), "giao-ban"} {
		_, menu, _ := strings.Cut(b.Get("/phieu-thu-tin/2026-07/"+page).Is(200).Body, `<nav class="menu"`)
		if menu, _, _ = strings.Cut(menu, "</nav>"); !strings.Contains(menu, `href="/phieu-thu-tin?ky=2026-07"`) {
			t.Errorf("%s: got the menu %s, want a link to the slips of 2026-07", page, menu)
		}
	}
}

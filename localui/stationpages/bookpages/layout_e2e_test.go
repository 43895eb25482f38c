//go:build e2e

package bookpages_test

import (
	"testing"

	"tramxa/appliance/population"
	"tramxa/localui/browsertest"
	"tramxa/localui/stationpages/pagetest"
)

func TestPersonHasTwoButtonsAboveFacts(t *testing.T) {
	browser := browsertest.Start(t, browsertest.Options{})
	_, ids, h := pagetest.OpenAsOfficer(t, browser, func(ids []population.ID) string { return "/nguoi/" + ids[2].String() })
	path, origin := "/nguoi/"+ids[2].String(), h.Eval("location.origin")
	open := func() {
		h.Go(origin + path)
		h.WaitPage(path, "a[aria-keyshortcuts]")
	}
	const buttons = `[...document.querySelectorAll("main .btn")].filter(b => b.offsetParent &&
		b.getBoundingClientRect().top < document.querySelector("#thong-tin").getBoundingClientRect().top).map(b => b.firstChild.data).join("|")`
	for _, size := range [][2]int{{360, 740}, {1366, 650}} {
		h.SetViewport(size[0], size[1])
		open()
		if got, want := h.Eval(buttons), "Ghi ▾|Đổi thông tin"; got != want {
			t.Errorf("at %v: got buttons %q, want %q", size, got, want)
		}
		h.Click(".events > summary") // two clicks, as from a household's row
		h.Click(`a[href^="/ghi/chet"]`)
		h.WaitPage("/ghi/chet", "#form")
	}
	for digit, form := range map[string]string{"1": "sinh", "5": "ket-hon", "6": "doi-thong-tin"} { // in the menu, in its fold, and the button
		open()
		h.Press(digit)
		h.WaitPage("/ghi/"+form, "#form")
	}
}

func TestHouseholdShowsMemberOnFirstScreen(t *testing.T) {
	browser := browsertest.Start(t, browsertest.Options{})
	w, _, h := pagetest.OpenAsOfficer(t, browser, func([]population.ID) string { return "/" })
	day := pagetest.Day(2027, 1, 1)
	area := w.MustRecord(2, population.AreaDefined{Number: 12, Unit: 23764, Hamlet: "Tổ dân phố Nguyễn Thị Minh Khai", Date: day}).IDs[0]
	var homes []population.ID
	for i, name := range []string{"Lê Văn Tám", "Nguyễn Thị Phương Thảo", "Phạm Văn Bảy"} {
		homes = append(homes, w.RecordConfirmed(population.HouseholdOpened{Type: population.KindFamily, Area: area, Date: day,
			Number: population.HouseholdNumber{Number: uint32(121 + i)}, Address: "125/14 đường Cách Mạng Tháng Tám",
			Members: []population.Member{pagetest.Resident(name, population.RelHead, population.Female, 1970+i)}}).IDs[0])
	}
	path := "/ho/" + homes[1].String()
	h.SetViewport(360, 740)
	h.Go(h.Eval("location.origin") + path)
	h.WaitPage(path, ".sheet")
	const hidden = `String(Math.max(0, Math.ceil(document.querySelector(".sheet tbody tr").getBoundingClientRect().bottom -
		document.querySelector(".menu").getBoundingClientRect().top)))`
	if got := h.Eval(hidden); got != "0" {
		t.Errorf("got the first member's row ending %s px below the top of the tabs, want all of it above them", got)
	}
}

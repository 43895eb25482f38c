//go:build e2e

package formpages_test

import (
	"os"
	"path/filepath"
	"strconv"
	"testing"

	"tramxa/appliance/population"
	"tramxa/localui/browsertest"
	"tramxa/localui/stationpages/pagetest"
)

func TestInputMethodsAndScanner(t *testing.T) {
	var home string
	_, _, h := pagetest.OpenAsOfficer(t, browsertest.Start(t, browsertest.Options{}), func(ids []population.ID) string { home = ids[0].String(); return "/tim" })
	origin := h.Eval(`location.origin`)
	h.WaitPage("/tim", "#hits")
	h.Click("#q")
	h.Compose("bình") // not committed, as on Android until the space key
	h.Until(`document.querySelector("#hits").textContent`, "Trần Thị Bình")

	h.Go(origin + "/ghi/chuyen-den?ho=" + home)
	h.WaitPage("/ghi/chuyen-den", "[role=combobox]")
	h.Click("[data-field='member.mother'] [role=combobox]")
	h.Compose("bình")
	h.Until(`document.querySelector("[data-field='member.mother'] [aria-selected=true]")?.textContent ?? ""`, "Trần Thị Bình")
	h.Click("[data-field='member.mother'] [aria-selected=true]")
	h.Until(`/^\d+-\d+-\w /.test(document.querySelector("[name='member.mother~']").value) + ""`, "true")

	h.Click("[name='member.name']")
	h.Write(idCard)
	h.Press("Enter")
	h.Until(`document.querySelector("[name='member.born']")?.value ?? ""`, "02/01/1990")
	h.Until(`"|" + document.querySelector("[name='member.name']").value + "|"`, "|Lê Thị Mai|")
}

func TestReportControlsTakeOneRow(t *testing.T) {
	_, _, h := pagetest.OpenAsOfficer(t, browsertest.Start(t, browsertest.Options{}), func([]population.ID) string { return "/" })
	h.WaitPage("/", ".tasks")
	origin := h.Eval(`location.origin`)
	for _, width := range []int{1280, 360} {
		h.SetViewport(width, 740)
		h.Go(origin + "/thang?ky=2027-02")
		h.WaitPage("/thang", ".head .main-act")
		h.Until(`(document.querySelector(".head .acts").offsetHeight < 50 && document.documentElement.scrollWidth <= innerWidth) + ""`, "true")
		h.CheckAccessibility("report")
		if dir := os.Getenv("TRAMXA_SHOTS"); dir != "" {
			h.Click(".download summary")
			h.Screenshot(filepath.Join(dir, "report-more-"+strconv.Itoa(width)+".png"))
		}
	}
}

//go:build e2e

package slippages_test

import (
	"os"
	"path/filepath"
	"testing"
)

// Two reports open the same form for one household, so an abandoned draft of one must not fill the other's.
//
//ci:browsers
func TestReportsInABrowser(t *testing.T) {
	w := newTwoAreas(t)
	w.send(1, "a", 21, "ho=12"+giang)
	w.send(1, "b", 21, "ho=12&member.name=Nguyễn Văn Minh&member.sex=male&member.born=2010&member.relation=3")
	w.send(1, "c", 24, "ho=12&origin=Làng Xa"+hoa+"7")
	w.send(2, "d", 23, "ho=5&persons=2&date=8&destination=Thôn 1, nhà ông An")
	h, _ := openAsOfficer(t, w.Station, reportsPage)
	h.CheckAccessibility("reports")
	if dir := os.Getenv("TRAMXA_SHOTS"); dir != "" {
		h.Screenshot(filepath.Join(dir, "slip-reports.png"))
	}
	h.Click(".field-report:nth-child(2) a.btn")
	h.WaitPage("/ghi/bo-sot", "#form")
	h.Click("[name='member.name']")
	h.Write("h")
	h.Until(`String(document.querySelector("#draft").textContent !== "")`, "true")
	h.Click("#back")
	h.WaitPage(reportsPage, ".field-report")
	h.Click(".field-report a.btn")
	h.WaitPage("/ghi/bo-sot", "#form")
	h.Click("#form .main-act")
	h.WaitPage(reportsPage, ".note.good")
	w.wantHousehold(12, "Xóm trên: An Bình Chi Giang")
	w.wantOpen(3)
}

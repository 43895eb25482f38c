//go:build e2e

package slippages_test

import (
	"os"
	"path/filepath"
	"testing"

	"tramxa/appliance/population"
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

func TestReportsOpenFilledForms(t *testing.T) {
	for name, c := range map[string]struct {
		table  int
		rows   []string
		away   string // who area 2 says has left household 5
		form   string
		number uint32
		want   string
	}{
		"missed person":    {21, []string{"ho=12" + giang}, "", "bo-sot", 12, "Xóm trên: An Bình Chi Giang"},
		"reported twice":   {21, []string{"ho=12" + giang, "ho=12" + giang}, "", "bo-sot", 12, "Xóm trên: An Bình Chi Giang"},
		"missed household": {21, []string{"ho=30" + giang, "ho=30" + khoa}, "", "ho-sot", 30, "Dốc Đá: Giang Khoa"},
		"move":             {24, []string{"ho=12" + hoa + "7"}, "2", "chuyen-trong-xa", 12, "Xóm trên: An Bình Chi Hoa"},
		"all join":         {24, []string{"ho=12" + hoa + "7", "ho=12" + em + "7", "ho=12" + dung + "7"}, "*", "nhap-ho", 12, "Xóm trên: An Bình Chi Dũng Em Hoa"},
		"new household":    {24, []string{"ho=30" + em + "7", "ho=30" + hoa + "1"}, "2 3", "tach-ho", 30, ": Em Hoa"},
		"all relocate":     {24, []string{"ho=30" + hoa + "3", "ho=30" + em + "3", "ho=30" + dung + "1"}, "*", "sua-ho", 30, "Dốc Đá: Dũng Em Hoa"},
		"split":            {25, []string{"ho=12&persons=2 3&newhead=2&date=10&address=Dốc Đá"}, "", "tach-ho", 13, "Dốc Đá: Bình Chi"},
	} {
		t.Run(name, func(t *testing.T) {
			w := newTwoAreas(t)
			open := len(c.rows)
			for i, row := range c.rows {
				w.send(1, string(rune('a'+i)), c.table, row)
			}
			if c.away != "" {
				w.send(2, "z", 23, "ho=5&date=8&destination=Làng Kép&persons="+c.away)
				open++
			}
			w.b.ApproveSlip(w.slip(1))
			w.wantOpen(open)
			w.save(c.form)
			w.wantOpen(0)
			w.wantHousehold(c.number, c.want)
			w.wantEntries(population.KindArrival, 0)
			w.wantEntries(population.KindDeparture, 0)
			w.annul(w.LastSeq())
			w.wantOpen(open)
		})
	}
}

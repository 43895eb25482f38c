package territorypages_test

import (
	"fmt"
	"net/http"
	"net/url"
	"strings"
	"testing"

	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/localui/stationpages/pagetest"
)

// wantOrigins compares the former commune and paper number of the areas with the given numbers.
func (w village) wantOrigins(want string, numbers ...uint32) {
	w.T.Helper()
	var got []string
	w.View(func(v *register.View) {
		for _, n := range numbers {
			a := v.Area(v.AreaByNumber(n))
			got = append(got, fmt.Sprintf("%s/%d", a.Former, a.PaperNumber))
		}
	})
	if got := strings.Join(got, ", "); got != want {
		w.T.Errorf("areas %v: got %q, want %q", numbers, got, want)
	}
}

func TestFormerCommunes(t *testing.T) {
	w := newVillage(t, register.MaxLevel())
	b := w.Login("nam")
	id := func(n uint32) string { return w.AreaID(n).String() }
	pagetest.CheckPage(t, b.Get("/xa-cu"), "vi")
	fill(b, "/xa-cu", "former", "Trà Vi").Is(http.StatusUnprocessableEntity).MustContain("Hãy đánh dấu")
	fill(b, "/xa-cu", "former", "Trà Vi", "areas", id(3), "paper."+id(3), "một").Is(http.StatusUnprocessableEntity).MustContain("chỉ gồm chữ số", `value="một"`)
	fill(b, "/xa-cu", "former", strings.Repeat("à", 61), "areas", id(3)).Is(http.StatusUnprocessableEntity).MustContain("quá dài")
	w.wantOrigins("/0", 3)

	fill(b, "/xa-cu", "former", " Trà  Vi ", "areas", id(2), "areas", id(3), "paper."+id(3), "1").MustContain("Đã lưu")
	fill(b, "/xa-cu", "former", "Ia <b>", "areas", id(1), "paper."+id(3), "1").MustContain("Thôn 1 có địa bàn của nhiều xã cũ", "Ia &lt;b&gt;")
	w.wantOrigins("Ia <b>/0, Trà Vi/0, Trà Vi/1", 1, 2, 3)

	var home population.ID
	w.View(func(v *register.View) { home = v.HouseholdsOf(v.AreaByNumber(3))[0].ID })
	const name = "Địa bàn 3 (số cũ 1) – Làng Kép"
	b.Get("/dia-ban").MustContain(name, "Trà Vi")
	b.Get("/tim?q=1-2").MustContain(name, "Địa bàn 1 – Thôn 1", "Lê Thị Bc", "Lê Thị Ba")
	if text := pagetest.PDFText(t, []byte(b.Post("/in-so/ho/"+home.String(), nil).Body)); !strings.Contains(text, "3 (cũ 1)") {
		t.Errorf("got the sheets\n%s\nwant the paper number in their heading", text)
	}
	if text := b.Get("/hoi?rows=former-commune").Is(http.StatusOK).Text(); !strings.Contains(text, "Trà Vi 5") || !strings.Contains(text, "Ia &lt;b&gt; 20") {
		t.Errorf("got the answer\n%s\nwant 5 persons in Trà Vi and 20 in Ia <b>", text)
	}

	// New areas inherit the former commune: one split from area 1, and one added to Làng Kép.
	fill(b, "/dia-ban/"+id(1)+"/chuyen", "to", "moi", "number", "4", "hamlet", "Thôn 1", "numbers", "1-18").MustContain("Địa bàn 4")
	w.SubmitForm(b, "/ghi/dia-ban", url.Values{"number": {"5"}, "hamlet": {"làng kép"}, "unit": {"23764"}})
	w.wantOrigins("Ia <b>/0, Trà Vi/0", 4, 5)

	// More areas than one command holds.
	pairs := []string{"former", "Ia Kha", "areas", id(3), "paper." + id(3), ""}
	for n := uint32(10); n < 30; n++ {
		w.MustRecord(2, population.AreaDefined{Number: n, Unit: 23764, Hamlet: "Thôn 9"})
		pairs = append(pairs, "areas", id(n))
	}
	fill(b, "/xa-cu", pairs...).MustContain("Đã lưu")
	w.wantOrigins("Ia Kha/0, Ia Kha/0, Ia Kha/0", 3, 10, 29)
}

func TestFormerCommunesWaitForFinalizing(t *testing.T) {
	b := newVillage(t, 5).Login("nam")
	b.Get("/dia-ban").Is(http.StatusOK)
	if page := b.Get("/xa-cu").Is(http.StatusConflict).MustContain("xã cũ và số cũ"); strings.Contains(page.Body, "số con hiện có") {
		t.Error("got the features of level 5 among those that wait, want only those of level 6")
	}
}

func TestHamletSpelledTwoWays(t *testing.T) {
	w := newVillage(t, register.MaxLevel())
	b := w.Login("nam")
	for n, name := range []string{"Thôn Hòa Bình", "thôn  Hoà Bình", "Thôn Hóa Bình"} {
		area := w.MustRecord(2, population.AreaDefined{Number: uint32(n + 4), Unit: 23764, Hamlet: name, Date: pagetest.Day(2025, 1, 1)}).IDs[0]
		w.RecordConfirmed(population.HouseholdOpened{Type: population.KindFamily, Area: area, Number: population.HouseholdNumber{Number: 1}, Date: pagetest.Day(2027, 1, 1),
			Members: []population.Member{pagetest.Resident("Hà Văn Long", population.RelHead, population.Male, 1950+10*n)}})
	}
	w.wantHamlets("2027-02", "Thôn 1 22, Làng Kép 3, Thôn Hòa Bình 2, Thôn Hóa Bình 1")
	b.Get("/dia-ban").MustContain("Địa bàn 5 – Thôn Hòa Bình")
	page, _ := hamletPage(b, "Thôn Hòa Bình")
	fill(b, page, "name", "Thôn Hoà Bình", "date", "01/03/2027")
	w.wantHamlets("2027-03", "Thôn 1 22, Làng Kép 3, Thôn Hoà Bình 2, Thôn Hóa Bình 1")
}

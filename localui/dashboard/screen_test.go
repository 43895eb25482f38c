//go:build e2e

package dashboard_test

import (
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"tramxa/appliance/journal"
	"tramxa/appliance/reporting/coverage"
	"tramxa/appliance/reporting/geo"
	"tramxa/appliance/synthetic"
	"tramxa/replication/fsm"
	"tramxa/replication/province/borders"
	"tramxa/replication/province/provincetest"
	"tramxa/replication/province/submissions"
)

// visibleWords returns all that a reader sees without scrolling, with header, menu and the
// labels of charts, but without the practice banner. A word is a run of characters that has a letter,
// so a Vietnamese syllable is one.
const visibleWords = `(() => {
	const words = [];
	const walker = document.createTreeWalker(document.body, NodeFilter.SHOW_TEXT), range = document.createRange();
	while (walker.nextNode()) {
		const text = walker.currentNode;
		if (text.parentElement.closest(".sr, .skip, .practice, title") || !text.parentElement.checkVisibility()) continue;
		for (const m of text.data.matchAll(/\S+/g)) {
			range.setStart(text, m.index);
			range.setEnd(text, m.index + m[0].length);
			if (range.getBoundingClientRect().top < innerHeight) words.push(m[0]);
		}
	}
	return words.filter(w => /\p{L}/u.test(w)).join(" ");
})()`

// inView counts the elements that match a selector and are wholly on the screen, and at least so many pixels high.
const inView = `String([...document.querySelectorAll(%q)].map(e => e.getBoundingClientRect())
	.filter(r => r.height >= %d && r.top >= 0 && r.bottom <= innerHeight && r.left >= 0 && r.right <= innerWidth).length)`

// maxDashboardBytes limits the HTML of the dashboard, with its charts and a small map.
const maxDashboardBytes = 90 << 10

func TestFirstScreen(t *testing.T) {
	w := provincetest.New(t, synthetic.ProvinceOptions{Seed: 1, Communes: 6, Persons: 500, Months: 25, Signed: -1})
	must(0, w.Hub.AddUnits(t.Context(), []fsm.UnitRow{{Code: "99007", Kind: "xa", Name: "Vắng Mặt", Province: "99"}}))
	codes, d := []string{"99007"}, submissions.District{Name: "Ia Grai"}
	for _, p := range w.Places {
		codes = append(codes, p.Code())
		d.Stations = append(d.Stations, submissions.DistrictStation{Station: journal.Station(p.Station), Name: p.Name,
			Commune: borders.Unit{Code: p.Code(), Kind: p.Kind, Name: p.Name}, Contact: w.Now()})
	}
	archive := submissions.NewArchive(summaries{"": summariesOf(t, w, ""), "52": summariesOf(t, w, "52"), "66": summariesOf(t, w, "66")}, w.Now)
	provinces := []submissions.Province{{Code: "01", Name: "Hà Nội", Communes: 126}, {Code: "52", Name: "Gia Lai", Contact: w.Now()}, {Code: "66", Name: "Đắk Lắk", Contact: w.Now()}}
	for _, level := range []struct {
		name, part, never string
		codes             []string
		fixture
	}{
		{"province", "xã", "khu vực", codes, newFixture(t, w)},
		{"district", "xã", "Toàn tỉnh", codes[1:], newTier(t, w, coverage.District, "Khu vực Ia Grai", func() []submissions.Scope {
			return []submissions.Scope{{Name: d.Name, Level: coverage.District, Source: archive.District(d)}}
		})},
		{"nation", "tỉnh", "Mọi xã", []string{"01", "52", "66"}, newTier(t, w, coverage.Nation, "Cục Dân số", func() []submissions.Scope { return archive.Scopes(provinces, nil) })},
	} {
		t.Run(level.name, func(t *testing.T) {
			h := level.openTab(t)
			open := func(width, height int) {
				h.SetViewport(width, height)
				h.Go(level.url + "/thong-ke")
				h.Until(fmt.Sprint("String(document.documentElement.scrollWidth <= ", width, ")"), "true")
				h.Until(fmt.Sprintf(inView, ".stat", 50), "6")
				h.CheckAccessibility(fmt.Sprint(level.name, " at ", width))
				if dir := os.Getenv("TRAMXA_SHOTS"); dir != "" {
					h.Screenshot(filepath.Join(dir, fmt.Sprintf("dashboard-%s-%d.png", level.name, width)))
				}
			}
			for _, outlines := range []bool{false, true} {
				if outlines {
					answered(t, level.upload(geo.SyntheticMap(level.codes)), http.StatusOK)
				}
				open(1366, 768)
				text := h.Eval(visibleWords)
				n := len(strings.Fields(text))
				t.Logf("%d words", n)
				if n > 130 || n < 60 {
					t.Errorf("got %d words, want 60 to 130: %s", n, text)
				}
				holds(t, text, "Mọi "+level.part, "Đủ số liệu "+level.part, "Cần chú ý")
				if strings.Contains(text, level.never) || strings.Contains(text, "Hoàng Sa") != outlines {
					t.Errorf("got %q, want no %q, and a map: %t", text, level.never, outlines)
				}
				for selector, want := range map[string]string{"svg.chart": "2", ".concerns": "1"} {
					h.Until(fmt.Sprintf(inView, selector, 250), want)
				}
				h.Until(`String(document.querySelectorAll("main select").length)`, "0")
				open(1366, 650)
				h.Until(fmt.Sprintf(inView, ".first .lead, .concerns", 200), "3")
			}
			h.Click(".cover summary")
			h.Until(fmt.Sprintf(inView, ".cover .card", 50), "1")
			h.CheckAccessibility("coverage")
			open(360, 740)
			h.Until(fmt.Sprintf(inView, ".tabs a", 24), h.Eval(`String(document.querySelectorAll(".tabs a").length)`))
			size := len(level.get(t, "/thong-ke"))
			t.Logf("%d bytes", size)
			if size > maxDashboardBytes {
				t.Errorf("got a dashboard of %d bytes, want at most %d", size, maxDashboardBytes)
			}
		})
	}
}

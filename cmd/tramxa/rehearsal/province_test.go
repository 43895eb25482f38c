//go:build e2e

package rehearsal_test

import (
	"bytes"
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"testing"
	"time"

	"tramxa/appliance/reporting/geo"
	"tramxa/cmd/internal/families"
	"tramxa/service/node/hubnode"
	"tramxa/service/node/process/cliout"
)

// TestProvinceYear enters a year of twelve communes through their stations' pages, and compares
// every output of the hub with the simulation.
//
//ci:slow
func TestProvinceYear(t *testing.T) {
	p := newProvince(t)
	t.Run("without duplicates", p.compareDistinct)
	t.Run("figures", p.compareFigures)
	t.Run("measures", p.compareMeasures)
	t.Run("forecast", p.compareForecast)
	t.Run("board", p.compareBoard)
	t.Run("query totals", p.compareQueryTotals)
	t.Run("dashboard", p.compareDashboards)
	t.Run("station dashboards", p.compareStationDashboards)
	t.Run("map", p.compareMaps)
	t.Run("yearbook", p.compareYearbooks)
	t.Run("API", p.compareAPI)
	t.Run("exact API", p.compareExactAPI)
	t.Run("open data", p.compareOpenData)
	t.Run("feed", p.compareFeed)
	t.Run("DHIS2", p.compareDHIS2)
	t.Run("random queries", p.compareQueries)
}

// A province is a hub with the stations of a simulated province, on January 20 after the simulated year.
type province struct {
	*hubFixture
	model    *families.Province
	stations map[string]*fixture          // by commune code; the silent one is shut down
	commands http.Handler                 // the hub's control port
	analyst  *browser                     // logged in at the hub
	reports  map[reportKey]map[string]int // the model's, by line, as of the end of the period
}

// A reportKey identifies a commune's report.
type reportKey struct{ code, period string }

func newProvince(t *testing.T) *province {
	p := &province{hubFixture: newHub(t, day(time.January, 2)), model: families.NewProvince(1, 110, year),
		stations: make(map[string]*fixture), reports: make(map[reportKey]map[string]int)}
	p.commands = hubnode.Handler(p.hub)
	units := "province_code,province,commune_code,kind,name\n"
	for _, u := range p.units() {
		units += fmt.Sprintf("52,Gia Lai,%s,%s,%s\n", u.Code, u.Kind, u.Name)
	}
	p.post(t, "/v1/units", []byte(units))

	for month := time.January; month <= time.December; month++ {
		p.travel(day(month+1, 3))
		if m := p.model.Merger; m.Day.Month() == month {
			p.post(t, "/v1/borders", map[string]any{"kind": "merge", "from": m.From, "to": m.To.Code + " " + m.To.Title(), "day": m.Day.Format(time.DateOnly)})
		}
		if p.model.Split.Day.Month() == month {
			p.importOutlines(t)
			p.splitCommune(t)
		}
		for _, b := range p.model.Books {
			if month == b.First {
				p.join(t, b)
			}
			if month == b.Replaced {
				p.replaceStation(t, b)
			}
			if b.First <= month && month <= b.Last {
				p.report(b, month)
			}
		}
	}
	p.model.Finish()
	p.travel(day(time.December+1, 20))
	p.dispute(t)
	for _, b := range p.model.Books {
		if !b.Silent {
			p.stations[b.Code].sync()
		}
	}
	pages := must(hubnode.ServePages(p.hubDir, p.hub, false, nil, cliout.NewLogger(nil, 0)))
	t.Cleanup(pages.Close)
	p.analyst = newBrowser(t, pages.Addr)
	p.analyst.createAccount()
	return p
}

// units returns the communes before the merger.
func (p *province) units() (list []families.Unit) {
	for _, b := range p.model.Books {
		list = append(list, b.Unit)
	}
	return append(list, p.model.Absent)
}

// importOutlines imports a map of the communes before the merger.
func (p *province) importOutlines(t *testing.T) {
	var codes []string
	for _, u := range p.units() {
		codes = append(codes, u.Code)
	}
	p.post(t, "/v1/outlines?borders="+day(time.January, 1).Format(time.DateOnly), geo.SyntheticMap(codes))
}

// join starts a commune's station and imports its lists.
func (p *province) join(t *testing.T, b *families.Book) {
	w := p.addStation(t, uint32(len(p.stations)+1), b.Code, "Trạm y tế "+b.Title())
	p.stations[b.Code], w.year, w.byName = w, year, true
	backlog := b.Open()
	twice := duplicates(b.Commune, int(w.number%2))
	w.importList("so-A0.xlsx", b.PersonList(twice))
	if b.Opened.Day() != 1 {
		w.setOpeningDate(b.Opened)
	}
	w.importList("BPTT.xlsx", b.PlanningList())
	if len(w.incomplete) > 0 {
		t.Fatalf("%s: the imports have left something out: %q", b.Title(), w.incomplete)
	}
	w.confirmMethodLists()
	for _, person := range twice {
		w.mergeDuplicate(person)
	}
	for _, row := range backlog {
		w.recordBirth(row)
	}
	for _, h := range b.Households() {
		if h.Intricate {
			w.checkRelations(h)
		}
	}
	if b.OpeningMonth() < b.First {
		w.sign(monthName(b.OpeningMonth()))
	}
}

// report keys a month's slips and signs the month, unless the commune leaves it open.
func (p *province) report(b *families.Book, month time.Month) {
	w := p.stations[b.Code]
	w.keySlips(month, b.NextMonth())
	if month <= b.Closed {
		w.sign(monthName(month))
	}
	p.tally(b, month)
	if b.Silent && month == b.Last {
		w.sync()
		w.shutDown()
	}
}

// tally saves the model's reports for the periods that end with month, the last one simulated.
func (p *province) tally(b *families.Book, month time.Month) {
	for _, in := range formPeriods() {
		if in.To == month {
			p.reports[reportKey{b.Code, in.name}] = b.Report(in.form(), in.From)
		}
	}
}

// get sends the control request of a hub command and returns the response.
func (p *province) get(t *testing.T, path string) []byte {
	t.Helper()
	return call(t, p.commands, http.MethodGet, path, nil)
}

// post is like get for a command with a body, which it sends as JSON unless it is a []byte.
func (p *province) post(t *testing.T, path string, body any) []byte {
	t.Helper()
	data, ok := body.([]byte)
	if !ok {
		data = must(json.Marshal(body))
	}
	return call(t, p.commands, http.MethodPost, path, data)
}

func call(t testing.TB, h http.Handler, method, path string, body []byte) []byte {
	t.Helper()
	out := httptest.NewRecorder()
	h.ServeHTTP(out, httptest.NewRequestWithContext(t.Context(), method, path, bytes.NewReader(body)))
	if out.Code != http.StatusOK {
		t.Fatalf("%s: %d: %s", path, out.Code, out.Body)
	}
	return out.Body.Bytes()
}

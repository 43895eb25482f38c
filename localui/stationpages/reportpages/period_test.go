package reportpages_test

import (
	"html"
	"net/http"
	"net/url"
	"regexp"
	"strings"
	"testing"

	"tramxa/appliance/population"
	"tramxa/localui/stationpages/pagetest"
)

var fileLink = regexp.MustCompile(`href="([^"]*(?:\.pdf|\.xlsx|\.csv|\.docx|tep=)[^"]*)"`)

// choose follows the link of a page's menus that has the given title or text.
func choose(b *pagetest.Browser, page pagetest.Response, name string) pagetest.Response {
	page.T.Helper()
	name = regexp.QuoteMeta(name)
	_, main, _ := strings.Cut(page.Body, "<main")
	link := regexp.MustCompile(`<a href="([^"]*)"(?: title="` + name + `"|[^>]*>` + name + `</a>)`).FindStringSubmatch(main)
	if link == nil {
		page.T.Fatalf("%s: got no link, want %s", page.Path, name)
	}
	return b.Get(html.UnescapeString(link[1])).Is(http.StatusOK)
}

// wantFiles checks that a page has n files, and that the query of each has the wanted values.
func wantFiles(b *pagetest.Browser, page pagetest.Response, n int, want url.Values) {
	page.T.Helper()
	links := fileLink.FindAllStringSubmatch(page.Body, -1)
	if len(links) != n {
		page.T.Errorf("%s: got %d files, want %d", page.Path, len(links), n)
	}
	for _, link := range links {
		href := html.UnescapeString(link[1])
		_, query, _ := strings.Cut(href, "?")
		got, _ := url.ParseQuery(query) // a bad query lacks the values
		for name := range want {
			if got.Get(name) != want.Get(name) {
				page.T.Errorf("%s: got %s, want %s=%s", page.Path, href, name, want.Get(name))
			}
		}
		b.Get(href).Is(http.StatusOK)
	}
	if strings.Contains(page.Body, "<select") {
		page.T.Errorf("%s: got a select, want only links, which cannot disagree with the files", page.Path)
	}
}

func TestChosenPeriodIsPrinted(t *testing.T) {
	w, _ := pagetest.NewOpenedOn(t, pagetest.Day(2026, 5, 1))
	w.RecordConfirmed(population.AreaDefined{Number: 2, Unit: 23764, Hamlet: "Thôn 2", Collaborator: 3, Date: pagetest.Day(2026, 1, 1)})
	b := w.Login("nam")
	july := url.Values{"ky": {"2026-07"}}
	for _, c := range []struct {
		path  string
		files int
		want  url.Values
	}{
		{"/thang", 4, july},
		{"/theo-thon", 1, july},
		{"/thu-lao", 2, url.Values{"tu": {"2026-07"}, "den": {"2026-07"}}},
		{"/thong-ke", 2, july},
		{"/thong-ke/xep-hang", 2, july},
		{"/thong-ke/bang", 2, july},
		{"/ban-do", 2, july},
	} {
		page := choose(b, b.Get(c.path), "Tháng 07/2026").MustContain(`id="period">Tháng 07/2026`)
		wantFiles(b, page, c.files, c.want)
	}
	choose(b, b.Get("/thang"), "Tháng 07/2026").MustContain(`href="/thang/khoa?ky=2026-07`, `href="/thang/cong-van?ky=2026-07"`)
	choose(b, b.Get("/so-lieu"), "Quý 3").MustContain(`action="/so-lieu?ky=2026-Q3"`)
	wantFiles(b, choose(b, b.Get("/nien-giam"), "2027"), 2, url.Values{"ky": {"2027"}})
}

func TestChosenPlaceAndPeriodKeepEachOther(t *testing.T) {
	w, _ := pagetest.NewOpenedOn(t, pagetest.Day(2026, 5, 1))
	b := w.Login("nam")
	for _, order := range [][2]string{{"Thôn 1", "Tháng 07/2026"}, {"Tháng 07/2026", "Thôn 1"}} {
		page := choose(b, choose(b, b.Get("/thang"), order[0]), order[1])
		wantFiles(b, page, 3, url.Values{"ky": {"2026-07"}, "diaban": {"thon:Thôn 1"}})
		page = choose(b, choose(b, b.Get("/thong-ke"), order[0]), order[1])
		wantFiles(b, page, 2, url.Values{"ky": {"2026-07"}, "noi": {"Thôn 1"}})
	}
	form := choose(b, choose(b, b.Get("/chi-tieu"), "Thôn 1"), "2028").HiddenFields()
	if got, want := form.Get("nam")+" "+form.Get("thon"), "2028 Thôn 1"; got != want {
		t.Errorf("targets: got %q, want %q", got, want)
	}
	page := choose(b, choose(b, b.Get("/nien-giam"), "Không ẩn, không làm tròn"), "2027")
	wantFiles(b, page, 2, url.Values{"ky": {"2027"}, "so-nho": {"1"}})
	page = choose(b, b.Get("/ban-do?ky=2026-08").MustContain("ky=2026-08&amp;so-voi=2026-07"), "Thôn 1")
	wantFiles(b, page, 2, url.Values{"ky": {"2026-08"}, "noi": {"Thôn 1"}})
	wantFiles(b, choose(b, b.Get("/ban-do?ky=2026-09&so-voi=2026-07"), "Tháng 08/2026"), 2, url.Values{"ky": {"2026-08"}, "so-voi": {"2026-07"}})
}

// A refused choice must not stay in the links, which are the only way to another.
func TestDashboardRecoversFromABadAddress(t *testing.T) {
	w, _ := pagetest.NewOpenedOn(t, pagetest.Day(2026, 5, 1))
	b := w.Login("nam")
	for _, query := range []string{"noi=x", "chi-so=x", "ky=x", "so-voi=x", "tu=x"} {
		page := b.Get("/ban-do?" + query).Is(http.StatusUnprocessableEntity)
		wantFiles(b, page, 2, nil)
		choose(b, page, "Tháng 07/2026")
	}
}

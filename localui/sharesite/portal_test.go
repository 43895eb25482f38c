package sharesite_test

import (
	"bytes"
	"compress/gzip"
	"io"
	"net/http"
	"net/http/httptest"
	"regexp"
	"strings"
	"testing"

	"tramxa/appliance/population"
	"tramxa/appliance/reporting/geo"
	"tramxa/appliance/synthetic"
	"tramxa/localui/sharesite"
	"tramxa/replication/province/figures"
	"tramxa/replication/province/opendata"
)

func (w *fixture) publish(t *testing.T, periods ...string) {
	t.Helper()
	for _, text := range periods {
		m, err := opendata.ParsePeriod(text)
		must(t, err)
		_, err = opendata.Publish(t.Context(), w.office, "lan", m, true)
		must(t, err)
	}
}

func (w *fixture) importOutlines(t *testing.T, codes ...string) {
	t.Helper()
	_, err := figures.ImportOutlines(t.Context(), w.Hub, bytes.NewReader(geo.SyntheticMap(codes)), w.First.First())
	must(t, err)
}

func TestPortalShowsOnlyPublishedFiles(t *testing.T) {
	w := openProvince(t, synthetic.ProvinceOptions{Seed: 1, Communes: 2, Persons: 100, Months: 8, Signed: -1})
	w.importOutlines(t, "99001", "99002")
	page := func(path string, status int) string {
		t.Helper()
		a := w.get("du-lieu-mo"+path, "")
		if a.Code != status {
			t.Fatalf("%q: got status %d, want %d", path, a.Code, status)
		}
		return a.Body.String()
	}
	w.RunUntil(population.Date{Year: 2026, Month: 1, Day: 20})
	if got := page("", http.StatusNotFound); !strings.Contains(got, "Chưa có số liệu được công bố") {
		t.Errorf("got %q, want a page that says that nothing is published", got)
	}
	w.publish(t, "2025")
	pages := func() string { return page("", http.StatusOK) + page("/noi/99001", http.StatusOK) }
	before := pages()
	for _, want := range []string{"Năm 2025", "Tháp dân số", `href="/chia-se/du-lieu-mo/noi/99002"`, "Trường Sa", "/2025.csv"} {
		if !strings.Contains(before, want) {
			t.Errorf("got pages without %q, want it", want)
		}
	}
	page("/noi/99003", http.StatusNotFound)

	w.RunUntil(w.Today) // half a year of births, deaths and moves; all caches expire
	if pages() != before {
		t.Error("got other pages after the books changed, want the same")
	}
	w.publish(t, "2026-04")
	if got := page("", http.StatusOK); !strings.Contains(got, "<h2>Tháng 4/2026</h2>") {
		t.Error("got no figures of April after it was published, want them")
	}

	r, a := httptest.NewRequest(http.MethodGet, sharesite.OpenDataPath, nil), httptest.NewRecorder()
	r.Header.Set("Accept-Encoding", "gzip, br")
	w.site.ServeHTTP(a, r)
	z, err := gzip.NewReader(a.Body)
	must(t, err)
	if got, err := io.ReadAll(z); err != nil || string(got) != page("", http.StatusOK) {
		t.Errorf("got a different page with gzip, and the error %v; want the same page", err)
	}
	for _, m := range regexp.MustCompile(`(?:href|src)="/chia-se/([^"#]*)`).FindAllStringSubmatch(pages(), -1) {
		if got := w.get(m[1], "").Code; got != http.StatusOK {
			t.Errorf("%s: got status %d, want 200", m[1], got)
		}
	}

	must(t, opendata.Withdraw(t.Context(), w.office, "lan", opendata.Year(2025)))
	page("/noi/99001", http.StatusNotFound)
}

package phonesite_test

import (
	"compress/gzip"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"testing/fstest"

	"tramxa/localui/phonesite"
)

func newSite(t *testing.T) *phonesite.Site {
	t.Helper()
	site, err := phonesite.NewSite(nil)
	if err != nil {
		t.Fatal(err)
	}
	return site
}

func get(h http.Handler, path string, head ...string) *http.Response {
	r := httptest.NewRequest(http.MethodGet, path, nil)
	for i := 0; i < len(head); i += 2 {
		r.Header.Set(head[i], head[i+1])
	}
	w := httptest.NewRecorder()
	h.ServeHTTP(w, r)
	return w.Result()
}

// TestSiteServesTheApp checks compression, revalidation and the Content-Security-Policy.
func TestSiteServesTheApp(t *testing.T) {
	site := newSite(t)
	res := get(site, "/main.js", "Accept-Encoding", "br;q=0, gzip")
	if res.StatusCode != http.StatusOK || res.Header.Get("Content-Encoding") != "gzip" || !strings.HasPrefix(res.Header.Get("Content-Type"), "text/javascript") {
		t.Errorf("%d %v", res.StatusCode, res.Header)
	}
	if policy := res.Header.Get("Content-Security-Policy"); !strings.Contains(policy, "default-src 'none'") || strings.Contains(policy, "unsafe-inline") {
		t.Errorf("the policy is %q", policy)
	}
	unpacked, err := gzip.NewReader(res.Body)
	if err != nil {
		t.Fatal(err)
	}
	got, err := io.ReadAll(unpacked)
	if err != nil {
		t.Fatal(err)
	}
	if want, err := os.ReadFile("app/main.js"); err != nil || string(got) != regexp.MustCompile(`(?m)^ *//.*`).ReplaceAllString(string(want), "") {
		t.Errorf("main.js came as %d bytes: %v", len(got), err)
	}
	if res := get(site, "/main.js", "If-None-Match", res.Header.Get("ETag")); res.StatusCode != http.StatusNotModified {
		t.Errorf("the same file again: %d", res.StatusCode)
	}
	if res := get(site, "/main.js", "Accept-Encoding", "gzip;q=0"); res.Header.Get("Content-Encoding") != "" {
		t.Error("packed for a client that refuses it")
	}
	for _, path := range []string{"/index.html", "/../site.go", "/khong-co", "/DESIGN.md"} {
		if res := get(site, path); res.StatusCode != http.StatusNotFound {
			t.Errorf("%s: %d", path, res.StatusCode)
		}
	}
}

// TestReleaseHashCoversFiles checks that any change alters the release hash, that page and
// service worker contain it, and that the worker lists every first-screen file.
func TestReleaseHashCoversFiles(t *testing.T) {
	site := newSite(t)
	sw, err := io.ReadAll(get(site, "/sw.js").Body)
	if err != nil {
		t.Fatal(err)
	}
	page, err := io.ReadAll(get(site, "/").Body)
	if err != nil {
		t.Fatal(err)
	}
	for _, text := range []string{string(sw), string(page)} {
		if !strings.Contains(text, site.Release()) || strings.Contains(text, "%RELEASE%") {
			t.Errorf("it does not name its release: %.300s", text)
		}
	}
	names, err := filepath.Glob("app/*.js")
	if err != nil {
		t.Fatal(err)
	}
	changed := fstest.MapFS{"index.html": {Data: []byte("<!doctype html>%RELEASE%")}, "sw.js": {Data: []byte("'%RELEASE%' '%FILES%' '%LATER%'")}}
	for _, name := range names {
		name = filepath.Base(name)
		if name != "sw.js" && !strings.Contains(string(sw), `"/`+name+`"`) {
			t.Errorf("the service worker lacks %s", name)
		}
		if later := strings.HasPrefix(name, "rules"); !later && name != "sw.js" && !strings.Contains(string(page), `"/`+name+`"`) {
			t.Errorf("the page does not ask for %s at once: one more round on a slow line", name)
		}
	}
	one, err := phonesite.NewSite(changed)
	if err != nil {
		t.Fatal(err)
	}
	changed["x.js"] = &fstest.MapFile{Data: []byte("1")}
	two, err := phonesite.NewSite(changed)
	if err != nil {
		t.Fatal(err)
	}
	if form := regexp.MustCompile(`^[0-9a-f]{64}$`); one.Release() == two.Release() || !form.MatchString(two.Release()) {
		t.Errorf("releases %s and %s", one.Release(), two.Release())
	}
	if _, err := phonesite.NewSite(fstest.MapFS{}); err == nil {
		t.Error("a site without an app")
	}
}

package main

import (
	"context"
	"errors"
	"io"
	"net/http"
	"net/http/cookiejar"
	"net/http/httptest"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"tramxa/localui/stationpages"
	"tramxa/service/node/cliout"
	"tramxa/service/node/config"
	"tramxa/service/node/station"
)

// clerkAtPC is a browser at the station's own PC.
type clerkAtPC struct {
	t    *testing.T
	base string
	http *http.Client
}

func newClerkAtPC(t *testing.T, addr string) *clerkAtPC {
	jar, err := cookiejar.New(nil)
	if err != nil {
		t.Fatal(err)
	}
	return &clerkAtPC{t, "http://" + addr, &http.Client{Jar: jar}}
}

// waitFor waits until sees returns true.
func (c *clerkAtPC) waitFor(path string) {
	c.t.Helper()
	for end := time.Now().Add(testTimeout); !c.sees(path); time.Sleep(50 * time.Millisecond) {
		if time.Now().After(end) {
			c.t.Fatalf("no page %s within %v", path, testTimeout)
		}
	}
}

// sees reports whether path is served without a redirect to another page.
func (c *clerkAtPC) sees(path string) bool {
	resp, err := c.http.Get(c.base + path)
	if err != nil {
		return false
	}
	resp.Body.Close()
	return resp.StatusCode == http.StatusOK && resp.Request.URL.Path == path
}

func (c *clerkAtPC) get(path string) string { return c.read(c.http.Get(c.base + path)) }
func (c *clerkAtPC) post(path string, form url.Values) string {
	return c.read(c.http.PostForm(c.base+path, form))
}

func (c *clerkAtPC) read(resp *http.Response, err error) string {
	c.t.Helper()
	if err != nil {
		c.t.Fatal(err)
	}
	defer resp.Body.Close()
	b, err := io.ReadAll(resp.Body)
	if err != nil || resp.StatusCode != http.StatusOK {
		c.t.Fatalf("%s %s: %s %v\n%s", resp.Request.Method, resp.Request.URL, resp.Status, err, b)
	}
	return string(b)
}

// TestEnterPracticeDuringReset checks that entering the practice commune does not delete the
// files of the previous one while it still serves a request.
func TestEnterPracticeDuringReset(t *testing.T) {
	t.Parallel()
	p := &station.Practice{Dir: filepath.Join(t.TempDir(), config.PracticeDir), Unit: "23764", Log: cliout.NewLogger(nil, 0)}
	old, err := p.Book(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	old.Open.RLock() // simulate a request in progress
	answer := sync.OnceFunc(old.Open.RUnlock)
	defer answer()
	if err := errors.Join(p.Reset(t.Context()), p.CloseIfIdle(0)); err != nil {
		t.Fatal(err)
	}
	again, err := p.Book(t.Context())
	if err != nil || again.Dir == old.Dir {
		t.Fatalf("entered again: %+v, %v", again, err)
	}
	if _, err := os.Stat(filepath.Join(old.Dir, station.PracticeReady)); err != nil {
		t.Errorf("the old commune is gone while it answers: %v", err)
	}
	answer()
	p.Resets.Wait()
	if _, err := os.Stat(old.Dir); !errors.Is(err, os.ErrNotExist) {
		t.Errorf("the old commune stays: %v", err)
	}
	if _, err := os.Stat(filepath.Join(again.Dir, station.PracticeReady)); err != nil {
		t.Errorf("the new one does not: %v", err)
	}
	if err := p.Stop(); err != nil {
		t.Error(err)
	}
}

// TestPracticeOpenFailure checks that practice requests never reach the real register, and that
// the practice commune is not reopened after shutdown.
func TestPracticeOpenFailure(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	p := &station.Practice{Dir: filepath.Join(dir, "none"), Unit: "23764", Log: cliout.NewLogger(nil, 0)}
	reached := ""
	h := stationpages.WithPractice(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) { reached = r.Method + " " + r.URL.Path }), p.Handler)
	ctx, stop := context.WithCancel(t.Context())
	stop()
	if err := p.Run(ctx); !errors.Is(err, context.Canceled) {
		t.Fatal(err)
	}
	for _, c := range []struct {
		method, path string
		code         int
		reached      string
	}{{"POST", "/ghi/sinh", http.StatusSeeOther, ""}, {"GET", "/", http.StatusOK, "GET /"}, {"POST", "/dang-xuat", http.StatusOK, "POST /dang-xuat"}} {
		reached = ""
		r := httptest.NewRequest(c.method, "http://127.0.0.1:8480"+c.path, nil)
		r.AddCookie(&http.Cookie{Name: "tramxa-8480-tap", Value: "x"})
		w := httptest.NewRecorder()
		h.ServeHTTP(w, r)
		if w.Code != c.code || reached != c.reached || !strings.Contains(w.Header().Get("Set-Cookie"), "Max-Age=0") {
			t.Errorf("%s %s: %d, reached %q, cookie %q", c.method, c.path, w.Code, reached, w.Header().Get("Set-Cookie"))
		}
	}
	if _, err := os.Stat(p.Dir); err == nil {
		t.Error("the commune was made after the stop")
	}
}

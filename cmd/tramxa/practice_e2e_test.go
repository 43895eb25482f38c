//go:build e2e

package main

import (
	"context"
	"io"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/gorilla/websocket"

	"tramxa/appliance"
	"tramxa/appliance/lib/waittest"
	"tramxa/appliance/population"
	"tramxa/service/node/process/cliout"
	"tramxa/service/node/process/config"
	"tramxa/service/node/process/httpserver"
	"tramxa/service/node/station"
	"tramxa/service/node/station/practice"
)

// websocket opens a WebSocket as a page does.
func (c *clerkAtPC) websocket(path string) *websocket.Conn {
	c.t.Helper()
	d := websocket.Dialer{Jar: c.http.Jar}
	conn, _, err := d.Dial("ws"+strings.TrimPrefix(c.base, "http")+path, http.Header{"Origin": {c.base}})
	if err != nil {
		c.t.Fatal(err)
	}
	return conn
}

// waitForText returns the page once it contains words.
func (c *clerkAtPC) waitForText(path, words string) string {
	c.t.Helper()
	var page string
	waiter := waittest.Waiter{Timeout: testTimeout, Interval: 50 * time.Millisecond}
	waiter.For(c.t, words+" at "+path, func() (any, bool) {
		page = c.get(path)
		return page, strings.Contains(page, words)
	})
	return page
}

// TestPracticeLeavesRegisterUnchanged enters the practice commune, writes, resets and leaves it.
func TestPracticeLeavesRegisterUnchanged(t *testing.T) {
	t.Parallel()
	dir := filepath.Join(t.TempDir(), "xa")
	if _, err := config.InitStation(dir, config.Station{Listen: "127.0.0.1:0", Name: "Xã Ia Grai", Reserve: 1}, 7, 7, "23764"); err != nil {
		t.Fatal(err)
	}
	ctx, stop := context.WithCancel(context.Background())
	n, err := station.Open(ctx, dir, cliout.NewLogger(nil, 0), func(o *appliance.Options) { o.Ballast = -1 })
	if err != nil {
		t.Fatal(err)
	}
	if err := n.RecordConfirmed(ctx, population.Normalize(population.UserCreated{Number: 1, Login: "lan", Name: "Trần Thị Lan", Role: population.RoleHead})); err != nil {
		t.Fatal(err)
	}
	if err := n.Auth.AddAccount(ctx, 1, "lan", "gạo trắng nước trong"); err != nil {
		t.Fatal(err)
	}
	n.PracticeCommune = n.NewPractice()
	d, err := httpserver.Open(n.Config, dir, "Xã Ia Grai", cliout.NewLogger(nil, 0), io.Discard)
	if err != nil {
		t.Fatal(err)
	}
	served := make(chan error, 1)
	go func() { served <- station.Serve(ctx, n, d, io.Discard) }()
	defer func() {
		stop()
		if err := <-served; err != nil {
			t.Error(err)
		}
		if err := n.Close(); err != nil {
			t.Error(err)
		}
	}()

	before := n.Status().Head
	c := newClerkAtPC(t, d.Page)
	c.waitFor("/healthz")
	c.post("/dang-nhap", url.Values{"_login": {"lan"}, "_password": {"gạo trắng nước trong"}})
	if page := c.get("/"); strings.Contains(page, "BẢN TẬP") || !strings.Contains(page, `action="/tap-lam"`) {
		t.Fatal("the real book's first page is marked as practice, or has no way in")
	}
	page := c.post("/tap-lam", nil)
	if !strings.Contains(page, "BẢN TẬP") || !strings.Contains(page, "Xã Tập Làm") || !strings.Contains(page, "Trần Thị Lan") {
		t.Fatalf("not in the practice commune:\n%s", page)
	}
	if report := c.get("/thang"); !strings.Contains(report, `href="/thang/khoa?`) {
		t.Errorf("got the report %s, want one that the last lesson can close", report)
	}
	if found := c.get("/tim?q=nguyen"); !strings.Contains(found, `href="/nguoi/`) {
		t.Errorf("search in the practice commune: got %s, want some persons", found)
	}
	if err := practice.RecordConfirmed(ctx, n.PracticeCommune.Current.Node.Registrar, population.Normalize(population.AreaDefined{Number: 99, Unit: 23764, Hamlet: "Thôn Mới", Date: population.Date{Year: 2026, Month: 1, Day: 1}})); err != nil {
		t.Fatal(err)
	}
	if !strings.Contains(c.get("/dia-ban"), "Thôn Mới") {
		t.Error("what was written there does not show")
	}
	first := n.PracticeCommune.Current.Dir
	if page := c.post("/tap-lam/lam-lai", url.Values{"_tap": {"1"}}); !strings.Contains(page, "BẢN TẬP") || strings.Contains(c.get("/dia-ban"), "Thôn Mới") {
		t.Errorf("not made anew:\n%s", page)
	}
	if page := c.try("/thang/khoa", url.Values{"ky": {"2026-03"}}); !strings.Contains(page, "thuộc sổ khác") {
		t.Errorf("a form of the real book is taken here:\n%s", page)
	}
	live := c.websocket("/live")
	defer live.Close()
	if page := c.post("/tap-lam/ra", nil); strings.Contains(page, "BẢN TẬP") || !strings.Contains(page, "Xã Ia Grai") {
		t.Errorf("not back in the real book:\n%s", page)
	}
	if page := c.try("/thang/khoa", url.Values{"ky": {"2026-03"}, "_tap": {"1"}}); !strings.Contains(page, "thuộc sổ khác") {
		t.Errorf("a form of the practice commune is taken by the real book:\n%s", page)
	}
	if now := n.Status().Head; now != before {
		t.Errorf("the real book went from %d to %d", before, now)
	}
	if err := n.PracticeCommune.CloseIfIdle(0); err != nil || n.PracticeCommune.Current != nil {
		t.Errorf("an idle commune stays open: %v", err)
	}
	if page := c.post("/tap-lam", nil); !strings.Contains(page, "BẢN TẬP") {
		t.Error("cannot be entered again")
	}
	again := c.websocket("/live") // the station stops though this tab stays open
	defer again.Close()
	c.post("/dang-xuat", nil)
	if page := c.get("/"); strings.Contains(page, "BẢN TẬP") || strings.Contains(page, "Trần Thị Lan") {
		t.Errorf("who logs out in the practice commune stays in the real book:\n%s", page)
	}
	n.PracticeCommune.Resets.Wait()
	if _, err := os.Stat(first); err == nil {
		t.Error("the commune before the reset is still on the disk")
	}
}

//go:build e2e

package main

import (
	"net/url"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"tramxa/appliance/lib/vfs"
	"tramxa/appliance/store"
	"tramxa/service/installdir"
)

// TestSetupRestoresStation backs up a station and restores it on another machine through the
// setup pages, with the recovery code.
func TestSetupRestoresStation(t *testing.T) {
	lost := installdir.Base(filepath.Join(t.TempDir(), "lost"))
	f := startFirst(t, lost)
	c := newClerkAtPC(t, f.page)
	c.waitFor("/cai-dat/ngon-ngu")
	c.get("/cai-dat/phieu")
	code := f.through(c)
	c.post("/cai-dat/mo", nil)
	c.waitFor("/dang-nhap")
	c.post("/dang-nhap", url.Values{"_login": {"huong"}, "_password": {"con mèo ăn khế"}})
	c.post("/ky-thuat/sao-luu", nil)
	c.waitForText("/ky-thuat", "đã thử phục hồi, khớp với sổ")
	f.end()

	base := installdir.Base(filepath.Join(t.TempDir(), "new"))
	if err := os.CopyFS(base.Backups(), os.DirFS(lost.Backups())); err != nil {
		t.Fatal(err)
	}
	f = startFirst(t, base)
	c = newClerkAtPC(t, f.page)
	c.waitFor("/cai-dat/ngon-ngu")
	page := c.get("/cai-dat/khoi-phuc")
	id := regexp.MustCompile(`name="id"[^>]*value="([^"]+)"`).FindStringSubmatch(page)
	if id == nil {
		t.Fatalf("no backup is offered:\n%s", page)
	}
	wrong := c.try("/cai-dat/khoi-phuc", url.Values{"id": {id[1]}, "code": {"AAAAA-" + code[6:]}})
	if strings.Contains(wrong, code) {
		t.Error("the code stands on the page")
	}
	c.waitForText("/cai-dat/khoi-phuc", "nhóm 1") // a wrong code is told by its group
	c.try("/cai-dat/khoi-phuc", url.Values{"id": {id[1]}, "code": {strings.ToLower(code)}})
	c.waitFor("/cai-dat/xong")
	c.post("/cai-dat/mo", nil)
	c.waitFor("/bat-dau") // the book is there, passwords are in no backup
	page = c.post("/bat-dau", url.Values{"name": {"Nguyễn Thị Hương"}, "login": {"huong"}, "password": {"con mèo ăn khế"}, "again": {"con mèo ăn khế"}})
	if !strings.Contains(page, "Trạm y tế xã Ia Grai") || !strings.Contains(page, "Nguyễn Thị Hương") {
		t.Errorf("not the station that was lost:\n%s", page)
	}
	f.end()
	was, err := store.ReadKeys(vfs.OS, lost.StationKey())
	if err != nil {
		t.Fatal(err)
	}
	if now, err := store.ReadKeys(vfs.OS, base.StationKey()); err != nil || now.Data != was.Data {
		t.Errorf("not its keys: %v", err)
	}
}

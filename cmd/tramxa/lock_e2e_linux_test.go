//go:build e2e

package main

import (
	"context"
	"fmt"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"tramxa/appliance/lib/vfs"
	"tramxa/appliance/recovery/backups"
	"tramxa/appliance/store"
	"tramxa/service/installdir"
	"tramxa/service/machine"
	"tramxa/service/node/process/config"
	"tramxa/service/node/recovery/stationbackup"
	"tramxa/service/node/station/keylock"
	"tramxa/service/update"
)

func TestSetupWithLock(t *testing.T) {
	root := t.TempDir()
	base := installdir.Base(filepath.Join(root, "tramxa"))
	t.Cleanup(func() { keylock.Forget(base.StationKey()) })
	var plugged atomic.Bool
	usb := filepath.Join(root, "usb")
	noError(t, os.MkdirAll(filepath.Join(usb, backups.USBFolder), 0o700))
	t.Cleanup(func() {
		stationbackup.Volumes, stationbackup.CompareDisks = machine.RemovableVolumes, machine.CompareDisks
	})
	stationbackup.CompareDisks = func(_, _ string) machine.Placement { return machine.OtherDisk }
	stationbackup.Volumes = func(context.Context) (list []machine.Volume, _ error) {
		if plugged.Load() {
			list = append(list, machine.Volume{Dir: usb, Free: 8 << 30})
		}
		return list, nil
	}
	f := startFirst(t, base)
	c := newClerkAtPC(t, f.page)
	c.waitFor("/cai-dat/ngon-ngu")
	f.lock = "1"
	code := f.untilData(c)
	wantNone := func(secrets ...string) {
		t.Helper()
		if found, err := filesWith(root, append(secrets, code)); err != nil || len(found) > 0 {
			t.Errorf("got secrets in %q, %v; want none", found, err)
		}
	}
	wantNone()
	wantOnPage(t, c.post("/cai-dat/du-lieu", url.Values{"data": {"empty"}}), "Trạm đã sẵn sàng")
	sheetOpens(t, base, code)
	keys, err := store.ReadKeys(vfs.OS, base.StationKey())
	noError(t, err)
	reboot := func() {
		f.end()
		wantNone(append(keySecrets(keys), "Nguyễn Thị Hương")...)
		keylock.Forget(base.StationKey())
		f = startFirst(t, base)
		c = newClerkAtPC(t, f.page)
		c.waitFor("/dang-nhap")
	}
	login := func(name, password string) string {
		return c.try("/dang-nhap", url.Values{"_login": {name}, "_password": {password}})
	}
	const locked, head, password = "trạm đang khóa", "Nguyễn Thị Hương", "gạo trắng nước trong"

	reboot()
	for _, path := range []string{"/", "/bat-dau", "/cai-dat/ngon-ngu", "/nguoi-dung", "/ky-thuat/chan-doan.zip"} {
		wantOnPage(t, c.get(path), locked)
	}
	wantOnPage(t, c.try("/ghi/sinh", url.Values{"name": {"Bé Na"}}), `name="name" value="Bé Na"`)
	wantOnPage(t, login("huong", password), "không đúng")
	wantOnPage(t, login("huong", "con mèo ăn khế"), head)
	submit := func(path string, form url.Values) {
		form.Set("key", regexp.MustCompile(`name="key" value="([^"]+)"`).FindStringSubmatch(c.get("/nguoi-dung"))[1])
		c.post(path, form)
	}
	submit("/nguoi-dung", url.Values{"login": {"minh"}, "name": {"Lê Văn Minh"}, "role": {"2"}, "password": {password}})

	reboot()
	wantOnPage(t, login("minh", password), "Lê Văn Minh")
	c.try("/khoa-may", url.Values{"do": {"off"}, "password": {password}}) // only the head may
	login("huong", "con mèo ăn khế")
	const succession = "/ban-giao?nguoi-giao=minh&nguoi-nhan=huong"
	wantOnPage(t, c.get(succession), "Lê Văn Minh vẫn mở được")
	submit("/nguoi-dung/2", url.Values{"name": {"Lê Văn Minh"}, "role": {"2"}, "disabled": {"1"}, "nguoi-giao": {"minh"}, "nguoi-nhan": {"huong"}})
	wantOnPage(t, c.get(succession), "Lê Văn Minh không mở được nữa")

	reboot()
	wantOnPage(t, login("minh", password), "không mở khóa được")
	wantOnPage(t, c.try("/dang-nhap/quen", url.Values{"code": {"wubpj 2bau5 fdryz fu3ay drefs"}}), "không phải mã")
	wantOnPage(t, c.post("/dang-nhap/quen", url.Values{"code": {code}, "login": {"huong"}, "password": {password}, "again": {password}}), head)
	wantOnPage(t, c.try("/khoa-may", url.Values{"do": {"off"}, "password": {"con mèo ăn khế"}}), "Đang bật")
	wantOnPage(t, c.post("/khoa-may", url.Values{"do": {"off"}, "password": {password}}), "Chưa bật")
	wantOnPage(t, c.try("/khoa-may", url.Values{"do": {"on"}, "code": {code}}), "ngoài ổ đĩa của sổ")
	plugged.Store(true)
	wantOnPage(t, c.post("/khoa-may", url.Values{"do": {"on"}, "code": {code}}), "Mật khẩu của huong")

	// Removing the accounts must not lead to the page that sets the first password.
	reboot()
	accounts := filepath.Join(base.Station(), config.AccountsFile)
	noError(t, os.Remove(accounts+".spare"))
	noError(t, os.Remove(accounts))
	reboot()
	first := url.Values{"name": {head}, "login": {"huong"}, "password": {password}, "again": {password}}
	wantOnPage(t, c.try("/bat-dau", first), locked)
	wantOnPage(t, c.post("/dang-nhap/quen", url.Values{"code": {code}}), `action="/bat-dau"`)
	c.post("/bat-dau", first)
	reboot()
	wantOnPage(t, login("huong", password), head)

	// The old sheet was confirmed after Minh left, but only a new one ends the succession.
	wantOnPage(t, c.get(succession), "có thể biết mã cũ")
	wantOnPage(t, c.get("/"), "Bàn giao chưa xong: Phiếu khôi phục mới")
	fresh := regexp.MustCompile(`name="new_code" value="([^"]+)"`).FindStringSubmatch(c.get("/phieu-khoi-phuc"))[1]
	c.post("/phieu-khoi-phuc", url.Values{"new_code": {fresh}, "typed": {fresh}, "password": {password}})
	wantOnPage(t, c.get(succession), "Đã bàn giao xong")
	c.post("/khoa-may", url.Values{"do": {"off"}, "password": {password}})
	wantOnPage(t, c.get(succession), "Không bắt buộc", "Đã bàn giao xong")
	f.end()
}

func TestSetupWithoutBackupLeavesNoLock(t *testing.T) {
	base := installdir.Base(filepath.Join(t.TempDir(), "tramxa"))
	t.Cleanup(func() { keylock.Forget(base.StationKey()) })
	f := startFirst(t, base)
	c := newClerkAtPC(t, f.page)
	c.waitFor("/cai-dat/ngon-ngu")
	f.lock = "1"
	f.untilData(c)
	for _, name := range []string{base.Backups(), filepath.Join(base.Station(), "backups")} {
		noError(t, os.RemoveAll(name))
		noError(t, os.MkdirAll(filepath.Dir(name), 0o700))
		noError(t, os.WriteFile(name, nil, 0o600))
	}
	c.try("/cai-dat/du-lieu", url.Values{"data": {"empty"}})
	f.end()
	if keys, err := store.ReadKeys(vfs.OS, base.StationKey()); err != nil || keys.Locked {
		t.Errorf("got locked %t, %v; want a station without a lock", keys.Locked, err)
	}
}

// TestLockedStationIsUpdated reboots more often than a trial allows, and then logs in from many browsers at once.
//
//ci:updates
func TestLockedStationIsUpdated(t *testing.T) {
	longOnly(t)
	r := buildReleases(t)
	s := install(t, r)
	settings, err := config.ReadStation(s.dir)
	noError(t, err)
	t.Cleanup(func() { keylock.Forget(settings.Key) })
	s.start()
	s.write(s.runs(testTimeout, "one").Client, 5)
	lock := exec.Command(s.program, "station", "lock", "on", "--same-disk", "--dir", s.dir)
	lock.Stdin = strings.NewReader(strings.Fields(string(s.do("backup", "code", "--dir", s.dir)))[2])
	if out, err := lock.CombinedOutput(); err != nil {
		t.Fatalf("got %v: %s, want a lock", err, out)
	}
	s.apply(r.bundle(t, 2, r.dir+"/two"))
	s.write(s.runs(testTimeout, "two").Client, 1) // an update does not lock the station
	for range update.MaxTries + 1 {
		s.powerCut()
		keylock.Forget(settings.Key)
		s.start()
		s.runs(testTimeout, "two")
		wantOnPage(t, s.browser("/dang-nhap").get("/"), "trạm đang khóa")
	}
	var logins sync.WaitGroup
	for range 8 {
		c := s.browser("/dang-nhap")
		logins.Go(func() {
			resp, err := c.http.PostForm(c.base+"/dang-nhap", url.Values{"_login": {"lan"}, "_password": {"gạo trắng nước trong"}})
			if err != nil || resp.Body.Close() != nil || resp.Request.URL.Path != "/" {
				t.Errorf("got %v, %v; want the home page", resp, err)
			}
		})
	}
	logins.Wait()
	c := s.runs(testTimeout, "two")
	status, err := os.ReadFile(fmt.Sprintf("/proc/%d/status", c.pid))
	noError(t, err)
	var peak int
	_, line, _ := strings.Cut(string(status), "VmHWM:")
	if _, err := fmt.Sscan(line, &peak); err != nil || peak > 220<<10 {
		t.Errorf("got a peak of %d MB, %v; want at most 220", peak>>10, err)
	}
	s.confirmed("2.0.0", func() { s.write(c.Client, 1) })
	s.verifyWrites(c.Client)
}

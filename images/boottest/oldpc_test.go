//go:build e2e

package boottest

import (
	"errors"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"tramxa/service/boot/disk"
)

// TestOldMachines boots the image on the kinds of old PC that communes have.
//
//ci:boots
func TestOldMachines(t *testing.T) {
	img, key := image(t)
	if !long() {
		t.Skip("skipped: a start a machine; TRAMXA_LONG=1 runs it")
	}
	for name, pc := range map[string]PC{
		"32-bit UEFI":  {Firmware: "uefi32"},
		"dead battery": {Clock: "2002-01-01"},
		"half a GB":    {Memory: 512},
	} {
		t.Run(name, func(t *testing.T) {
			if pc.Firmware == "uefi32" {
				if _, err := os.Stat(Firmware32); err != nil {
					t.Skip("skipped: no 32-bit UEFI here")
				}
			}
			pc.Disks, pc.Key = []string{copyOf(t, img)}, key
			v := start(t, pc)
			m, err := v.Await(`tramxa: stage=setup .*code=(\S+)\s`, bootTimeout)
			if err != nil {
				t.Fatal(err)
			}
			c, err := NewClerk(v.HTTPS)
			if err != nil {
				t.Fatal(err)
			}
			// It asks for the code on the machine's screen before anything else.
			if _, err := c.Get("/"); err == nil || !strings.Contains(err.Error(), "Mã cài đặt") {
				t.Errorf("the first page: %v", err)
			}
			t.Logf("%s: the first page after %.0f s", name, v.Age().Seconds())
			if pc.Clock != "" {
				clockIsSet(t, v, pc, c, m[1])
			}
		})
	}
}

// clockIsSet checks a machine with a dead clock battery: the clock starts at the image's build
// time, the setup sets it, and a power cut does not move it back before that.
func clockIsSet(t *testing.T, v *VM, pc PC, c *Clerk, code string) {
	t.Helper()
	today := func() string {
		out, err := v.Shell(t.Context(), "", "date -u +%F").Output()
		if err != nil {
			t.Fatal(err)
		}
		return strings.TrimSpace(string(out))
	}
	if got := today(); got < "2026-11-01" {
		t.Errorf("the machine begins at %s", got)
	}
	for _, step := range []struct {
		path string
		form url.Values
	}{
		{"ma", url.Values{"code": {code}}},
		{"ngon-ngu", url.Values{"language": {"vi"}}},
		{"don-vi", url.Values{"unit": {"23764"}, "unit_name": {"Xã Ia Grai"}, "place": {"Trạm y tế xã Ia Grai"}}},
		{"dong-ho", url.Values{"date": {"24/12/2026"}, "time": {"10:30"}}},
	} {
		if _, err := c.Post("/cai-dat/"+step.path, step.form); err != nil {
			t.Fatal(err)
		}
	}
	if got := today(); got != "2026-12-24" {
		t.Errorf("the clock was set to the 24th of December, it is %s", got)
	}
	chip, err := v.Shell(t.Context(), "", "cat /sys/class/rtc/rtc0/date; sync").Output()
	if got := strings.TrimSpace(string(chip)); err != nil || got != "2026-12-24" {
		t.Errorf("the clock on the board says %s, %v", got, err)
	}
	v.PowerOff()
	v = start(t, pc)
	if _, err := v.Await(`tramxa: stage=setup `, bootTimeout); err != nil {
		t.Fatal(err)
	}
	if got := today(); got < "2026-12-24" {
		t.Errorf("after a power cut the machine lives on %s", got)
	}
}

// TestBrokenDataPartition checks that an unrepairable partition is reported on the console and
// not overwritten.
//
//ci:boots
func TestBrokenDataPartition(t *testing.T) {
	img, key := image(t)
	if !long() {
		t.Skip("skipped: two starts; TRAMXA_LONG=1 runs it")
	}
	file := copyOf(t, img)
	v := start(t, PC{Disks: []string{file}, Key: key})
	if _, err := v.Await(`tramxa: stage=setup `, bootTimeout); err != nil {
		t.Fatal(err)
	}
	v.PowerOff()
	at := partition(t, file, disk.Data)
	junk := []byte(strings.Repeat("not a file system ", 4<<20/18))
	f, err := os.OpenFile(file, os.O_RDWR, 0)
	if err != nil {
		t.Fatal(err)
	}
	// The first block group and its copies: e2fsck -p finds nothing to begin with.
	if _, err := f.WriteAt(junk, at.Start()); err != nil {
		t.Fatal(err)
	}
	if err := f.Close(); err != nil {
		t.Fatal(err)
	}
	v = start(t, PC{Disks: []string{file}, Key: key})
	if _, err := v.Await(`tramxa: stage=no-data `, bootTimeout); err != nil {
		t.Fatal(err)
	}
	t.Logf("says so after %.0f s", v.Age().Seconds())
	v.PowerOff()
	got := make([]byte, len(junk))
	f, err = os.Open(file)
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	if _, err := f.ReadAt(got, at.Start()); err != nil || string(got) != string(junk) {
		t.Errorf("the broken partition was written to: %v", err)
	}
}

// TestClockBesideWindows boots from USB on a PC whose hardware clock keeps Vietnam's time. The
// system must show that time and keep it there, until an installation removes Windows.
//
//ci:boots
func TestClockBesideWindows(t *testing.T) {
	img, key := image(t)
	if !long() {
		t.Skip("skipped: a start and an installation; TRAMXA_LONG=1 runs it")
	}
	windows := filepath.Join(t.TempDir(), "windows.img")
	b := make([]byte, 2*disk.MB)
	copy(b[446:], "\x80\x00\x00\x00\x07\x00\x00\x00\x00\x08\x00\x00\x00\x08\x00\x00") // type 07, at 1 MB
	copy(b[510:], "\x55\xaa")
	copy(b[disk.MB+3:], "NTFS    ")
	if err := errors.Join(os.WriteFile(windows, b, 0o600), os.Truncate(windows, 8<<30)); err != nil {
		t.Fatal(err)
	}
	v := start(t, PC{BootUSB: copyOf(t, img), Disks: []string{windows}, Key: key, Clock: "2027-03-04T20:00:00"})
	if _, err := v.Await(`tramxa: stage=setup `, bootTimeout); err != nil {
		t.Fatal(err)
	}
	check := func(before, want string) {
		t.Helper()
		out, err := v.Shell(t.Context(), "", before+`echo $(date '+%F %H') $(cut -c-2 /sys/class/rtc/rtc0/time)`).CombinedOutput()
		if got := strings.TrimSpace(string(out)); err != nil || got != want {
			t.Fatalf("system date, hour and hardware hour: got %q, %v; want %q", got, err, want)
		}
	}
	check("journalctl -u systemd-timesyncd | grep -q 'updates are disabled' && ", "2027-03-04 20 20")
	// The installer waits for Enter after it has finished.
	check(`({ printf '1\nXOA0001\n'; sleep 3600; } | /usr/lib/tramxa/tramxa machine install) >/run/out 2>&1 </dev/null &
		until grep -qE 'DONE|FAILED|Nothing' /run/out; do sleep 1; done; `, "2027-03-04 20 13")
}

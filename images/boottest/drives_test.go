//go:build e2e

package boottest

import (
	"strings"
	"testing"
	"time"
)

func mustAwait(t *testing.T, v *VM, what string) {
	t.Helper()
	if _, err := v.Await(what, bootTimeout); err != nil {
		t.Fatal(err)
	}
}

// TestOneDriveAmongOthers follows a USB drive through a boot beside an identical one, a pull, and a
// boot beside a spare with a dead clock battery.
//
//ci:boots
func TestOneDriveAmongOthers(t *testing.T) {
	img, key := image(t)
	if !long() {
		t.Skip("skipped: three starts; TRAMXA_LONG=1 runs it")
	}
	book, spare := copyOf(t, img), copyOf(t, img)
	// The kernel finds an internal disk before a USB drive.
	both := PC{BootUSB: book, Disks: []string{spare}, Firmware: "uefi", Key: key, Clock: "2010-01-01"}
	v := start(t, both)
	mustAwait(t, v, `stage=no-data identical drives`)
	if err := v.Wait(5 * time.Minute); err != nil {
		t.Fatal(err)
	}
	shell := func(command, want string) {
		t.Helper()
		if got, err := v.Shell(t.Context(), "", command).CombinedOutput(); err != nil || !strings.Contains(string(got), want) {
			t.Fatalf("%s: got %q, %v; want %q", command, got, err, want)
		}
	}

	v = start(t, PC{BootUSB: book, Key: key})
	mustAwait(t, v, `stage=setup`)
	shell(`systemctl stop tramxa && runuser -u tramxa -- tramxa station init --station 7 --unit 23764 --dir /var/lib/tramxa/station \
		--key /var/lib/tramxa-keys/station.key && systemctl start tramxa`, "")
	mustAwait(t, v, `stage=running`)
	shell("tramxa station clock --confirm && sync && echo 3 >/proc/sys/vm/drop_caches", "trusted: yes")
	v.PullBootUSB()
	mustAwait(t, v, `stage=drive-lost `)
	time.Sleep(10 * time.Second)
	if _, got, _ := strings.Cut(v.Console(), "stage=drive-lost"); strings.TrimSpace(got) != "" {
		t.Errorf("got %q after the message, want nothing", got)
	}
	v.PressPower()
	if err := v.Wait(time.Minute); err != nil {
		t.Fatal(err)
	}

	// A loader that reads the spare's menu or kernel stops.
	putFile(t, spare, "EFI/debian/grub.cfg", []byte("halt\n"))
	putFile(t, spare, "A/vmlinuz", []byte("none"))
	v = start(t, both)
	mustAwait(t, v, `stage=running`)
	shell("tramxa station clock", "trusted: no")
	shell(`tramxa station clock --set "$(date -d '3 days' '+%F %R')" >/dev/null && systemctl stop tramxa && tramxa station clock`, "trusted: yes")
}

package hubnode

import (
	"os"
	"path/filepath"
	"testing"
)

// TestVolumeChecksAllUnderlyingDevices uses a fake /sys with LUKS, LVM on LUKS, and RAID.
func TestVolumeChecksAllUnderlyingDevices(t *testing.T) {
	sys := t.TempDir()
	device := func(name, uuid string, below ...string) {
		t.Helper()
		for _, b := range append([]string{""}, below...) {
			if err := os.MkdirAll(filepath.Join(sys, name, "slaves"), 0o700); err != nil {
				t.Fatal(err)
			}
			if b != "" {
				if err := os.Symlink(filepath.Join(sys, b), filepath.Join(sys, name, "slaves", b)); err != nil {
					t.Fatal(err)
				}
			}
		}
		if uuid != "" {
			if err := os.MkdirAll(filepath.Join(sys, name, "dm"), 0o700); err != nil {
				t.Fatal(err)
			}
			if err := os.WriteFile(filepath.Join(sys, name, "dm", "uuid"), []byte(uuid+"\n"), 0o600); err != nil {
				t.Fatal(err)
			}
		}
	}
	device("sda", "")
	device("sdb", "")
	device("luks", "CRYPT-LUKS2-00-data", "sda")
	device("lvm", "LVM-00", "luks")
	device("plain", "LVM-01", "sda")
	device("raid", "", "luks", "sdb")
	for name, want := range map[string]VolumeEncryption{"sda": VolumeClear, "luks": VolumeEncrypted, "lvm": VolumeEncrypted, "plain": VolumeClear, "raid": VolumeClear, "none": VolumeUnknown} {
		if got := deviceVolume(filepath.Join(sys, name), 0); got != want {
			t.Errorf("%s: %s, want %s", name, got, want)
		}
	}
}

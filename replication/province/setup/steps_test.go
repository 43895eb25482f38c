package setup

import (
	"os"
	"path/filepath"
	"testing"
	"time"

	"tramxa/replication/province/servers"
)

func TestBackupStepNamesTheFoldersInUse(t *testing.T) {
	now := time.Now()
	set := settings{Shared: Shared{Backup: "/mnt/a"}, BackupKey: []byte{1}, SheetAt: now}
	all := make(servers.List, 3)
	for i, place := range []string{"/mnt/a", "/mnt/b", "/mnt/a"} {
		all[i].Machine = &servers.Machine{Backups: []servers.Backup{{Place: place, Made: now}}}
	}
	if got, want := backupStep(set, all).Text.En, "Each server has a verified backup in /mnt/a, /mnt/b."; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestContains(t *testing.T) {
	dir := t.TempDir()
	below := filepath.Join(dir, "usb")
	if err := os.Mkdir(below, 0o700); err != nil {
		t.Fatal(err)
	}
	for paths, want := range map[[2]string]bool{{dir, dir}: true, {dir, below}: true, {below, dir}: false, {"", dir}: false} {
		if got := contains(paths[0], paths[1]); got != want {
			t.Errorf("contains%q: got %v, want %v", paths, got, want)
		}
	}
}

//go:build e2e

package store_test

import (
	"context"
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"syscall"
	"testing"

	"tramxa/appliance/store"
)

// TestRealDiskFull fills a real file system under a station. The station must reject writes,
// restart by deleting its ballast, and resume once there is space. Badger alone would crash.
func TestRealDiskFull(t *testing.T) {
	disk := smallDisk(t)
	o := store.Options{
		Dir: filepath.Join(disk, "station"), KeyFile: filepath.Join(t.TempDir(), "k"), Now: fixedNow,
		Reserve: 80 << 20, Ballast: 64 << 20,
	}
	initStation(t, o)
	s := open(t, o)
	mustSave(t, s, 1, 1, 20)
	photos := filepath.Join(disk, "photos")
	fill(t, photos)
	_, err := save(s, 1, 21)
	wantError(t, err, store.ErrFull)
	wantError(t, s.Close(), store.ErrFull) // no checkpoint; the ballast made room to close the view
	s = open(t, o)
	if !s.Status().View.Trusted {
		t.Errorf("view %+v", s.Status().View)
	}
	if n, err := missing(s, 1, 20); n != 0 || err != nil {
		t.Errorf("%d missing, %v", n, err)
	}
	_, err = save(s, 1, 21)
	wantError(t, err, store.ErrFull)

	fill(t, filepath.Join(disk, "videos")) // what the ballast has given
	wantError(t, s.Close(), store.ErrFull) // the view is left as it is
	_, err = store.Open(context.Background(), o)
	wantError(t, err, store.ErrFull)

	if err := errors.Join(os.Remove(photos), os.Remove(filepath.Join(disk, "videos"))); err != nil {
		t.Fatal(err)
	}
	s = open(t, o)
	mustSave(t, s, 1, 21, 30)
	if n, err := missing(s, 1, 30); n != 0 || err != nil {
		t.Errorf("%d missing, %v", n, err)
	}
	closeStore(t, s)
	if size, err := os.Stat(filepath.Join(o.Dir, "ballast")); err != nil || size.Size() != o.Ballast {
		t.Errorf("the ballast is not loaded again: %v", err)
	}
}

// smallDisk mounts a 200 MiB file system, if permitted.
func smallDisk(t *testing.T) string {
	t.Helper()
	if runtime.GOOS != "linux" || os.Getuid() != 0 {
		t.Skip("needs root on Linux to mount a small file system")
	}
	dir := t.TempDir()
	if out, err := exec.Command("mount", "-t", "tmpfs", "-o", "size=200m", "tmpfs", dir).CombinedOutput(); err != nil {
		t.Skipf("cannot mount a small file system: %s", out)
	}
	t.Cleanup(func() {
		// Lazily: the view that was left open as it is still holds it.
		if out, err := exec.Command("umount", "-l", dir).CombinedOutput(); err != nil {
			t.Logf("umount: %s", out)
		}
	})
	return dir
}

func fill(t *testing.T, name string) {
	t.Helper()
	f, err := os.Create(name)
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	for size := 1 << 20; size >= 4096; size /= 2 {
		for {
			if _, err := f.Write(make([]byte, size)); errors.Is(err, syscall.ENOSPC) {
				break
			} else if err != nil {
				t.Fatal(err)
			}
		}
	}
}

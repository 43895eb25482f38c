package fsm_test

import (
	"bytes"
	"io"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"testing"

	"tramxa/replication/fsm"
)

// inherit duplicates the descriptors of everything in dir, as a fork does, and keeps them until the test ends.
func inherit(t *testing.T, dir string) {
	t.Helper()
	dir, err := filepath.EvalSymlinks(dir)
	if err != nil {
		t.Fatal(err)
	}
	links, _ := filepath.Glob("/proc/self/fd/*")
	copies := 0
	for _, link := range links {
		if name, _ := os.Readlink(link); !strings.HasPrefix(name, dir) {
			continue
		}
		fd, _ := strconv.Atoi(filepath.Base(link))
		if dup, err := syscall.Dup(fd); err == nil { // badger may have closed the file since
			t.Cleanup(func() { syscall.Close(dup) })
			copies++
		}
	}
	if copies == 0 {
		t.Fatalf("got no open file in %s, want the database's", dir)
	}
}

// A readHook is an empty reader that calls itself when it is read.
type readHook func()

func (h readHook) Read([]byte) (int, error) {
	h()
	return 0, io.EOF
}

// TestForkDoesNotProlongLock reopens a database while a child that has not yet called exec would hold its descriptors.
func TestForkDoesNotProlongLock(t *testing.T) {
	source := open(t, t.TempDir())
	source.register(grown(t, 7, 3))
	snapshot := source.snapshot()
	forking := func(t *testing.T, dir string) io.Reader {
		return io.MultiReader(readHook(func() { inherit(t, dir) }), bytes.NewReader(snapshot))
	}

	t.Run("Open", func(t *testing.T) {
		dir := t.TempDir()
		m := open(t, dir)
		inherit(t, dir)
		if err := m.Close(); err != nil {
			t.Fatal(err)
		}
		if err := open(t, dir).Damage(); err != nil {
			t.Errorf("got damage %v, want none", err)
		}
	})
	t.Run("Restore", func(t *testing.T) {
		dir := t.TempDir()
		m := open(t, dir)
		if err := m.Restore(io.NopCloser(forking(t, dir))); err != nil {
			t.Fatal(err)
		}
		if got, want := m.hash(), source.hash(); got != want {
			t.Errorf("got state %x, want %x", got, want)
		}
	})
	t.Run("TrialRestore", func(t *testing.T) {
		dir := t.TempDir()
		if err := fsm.TrialRestore(options(dir), forking(t, dir), func(*fsm.View) error { return nil }); err != nil {
			t.Errorf("got %v, want no error", err)
		}
	})
}

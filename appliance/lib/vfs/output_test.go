//go:build unix

package vfs_test

import (
	"errors"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"syscall"
	"testing"

	"tramxa/appliance/lib/vfs"
)

func wantContent(t *testing.T, name, want string, files int) {
	t.Helper()
	got, err := os.ReadFile(name)
	must(t, err)
	list, err := os.ReadDir(filepath.Dir(name))
	must(t, err)
	if string(got) != want || len(list) != files {
		t.Errorf("%s holds %q among %d files, want %q among %d", name, got, len(list), want, files)
	}
}

func TestFailedWriteKeepsTheOldFile(t *testing.T) {
	name := filepath.Join(t.TempDir(), "report")
	must(t, os.WriteFile(name, []byte("old"), 0o600))
	full := func(w io.Writer) error {
		_, _ = io.WriteString(w, "ne")
		return syscall.ENOSPC
	}
	for _, err := range []error{vfs.WriteAtomic(vfs.OS, name, 0o600, full), vfs.WriteOutput(name, 0o600, full)} {
		if !vfs.IsNoSpace(err) {
			t.Errorf("error = %v, want a full disk", err)
		}
	}
	if err := vfs.CreateOutputFile(name, []byte("new"), 0o600); !errors.Is(err, fs.ErrExist) {
		t.Errorf("CreateOutputFile of an existing file: %v", err)
	}
	wantContent(t, name, "old", 1)
}

func TestWriteOutputRespectsTheUsersFiles(t *testing.T) {
	name := filepath.Join(t.TempDir(), "report")
	must(t, vfs.CreateOutputFile(name, []byte("old"), 0o600))
	must(t, os.WriteFile(name+vfs.TempSuffix, []byte("notes"), 0o600))
	must(t, os.Symlink(name, name+".link"))
	must(t, vfs.WriteOutputFile(name+".link", []byte("new"), 0o644))
	wantContent(t, name, "new", 3)
	wantContent(t, name+vfs.TempSuffix, "notes", 3)
	if info, err := os.Stat(name); err != nil || info.Mode().Perm() != 0o600 {
		t.Errorf("a private file became %v (%v)", info.Mode(), err)
	}

	pipe := name + ".pipe"
	must(t, syscall.Mkfifo(pipe, 0o600))
	r, err := os.OpenFile(pipe, os.O_RDONLY|syscall.O_NONBLOCK, 0)
	must(t, err)
	defer r.Close()
	must(t, vfs.WriteOutputFile(pipe, []byte("piped"), 0o644))
	if got, err := io.ReadAll(r); string(got) != "piped" {
		t.Errorf("the pipe gave %q, %v", got, err)
	}
}

package update

import (
	"errors"
	"io/fs"
	"path/filepath"
	"testing"

	"tramxa/appliance/lib/vfs"
)

func TestConfinedFSWorksOnlyInside(t *testing.T) {
	dir, outside := t.TempDir(), writeFile(t, t.TempDir(), "other", []byte("x"))
	confined, err := OpenConfined(dir)
	must(t, err)
	defer confined.Close()
	name := filepath.Join(dir, "root", "result")
	must(t, confined.MkdirAll(filepath.Dir(name), 0o700))
	must(t, vfs.WriteFileAtomic(confined, name, []byte("good"), 0o600))
	if got, err := vfs.ReadFile(confined, name, 10); string(got) != "good" {
		t.Errorf("got %q and error %v, want good", got, err)
	}
	if got, err := confined.Stat(name); got != 4 {
		t.Errorf("got size %d and error %v, want 4", got, err)
	}
	if confined.Remove(outside) == nil || confined.Rename(name, outside) == nil || confined.MkdirAll(outside+".d", 0o700) == nil {
		t.Error("got a change outside the directory, want an error")
	}
	must(t, confined.Remove(name))
	if _, err := confined.Stat(name); !errors.Is(err, fs.ErrNotExist) {
		t.Errorf("after Remove: got %v, want %v", err, fs.ErrNotExist)
	}
}

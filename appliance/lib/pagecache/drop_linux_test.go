package pagecache

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"tramxa/appliance/lib/vfs"
)

func TestDrop(t *testing.T) {
	f, err := vfs.OS.OpenFile(filepath.Join(t.TempDir(), "file"), os.O_CREATE|os.O_RDWR, 0o600)
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	if !Drop(f) {
		t.Error("Drop of a file: got false, want true")
	}
	if Drop(strings.NewReader("")) {
		t.Error("Drop of a string: got true, want false")
	}
}

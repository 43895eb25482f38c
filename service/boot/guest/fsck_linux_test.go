package guest

import (
	"bytes"
	"os"
	"path/filepath"
	"testing"
)

func TestRepairLeavesUnknownDataUnchanged(t *testing.T) {
	needs(t, "e2fsck")
	name := filepath.Join(t.TempDir(), "data.img")
	want := bytes.Repeat([]byte("no file system "), 1<<16)
	if err := os.WriteFile(name, want, 0o600); err != nil {
		t.Fatal(err)
	}
	if says, hard, err := repairFS(t.Context(), name, filepath.Join(t.TempDir(), "undo")); hard || err == nil {
		t.Errorf("hard %v, %v\n%s", hard, err, says)
	}
	if got, err := os.ReadFile(name); err != nil || !bytes.Equal(got, want) {
		t.Errorf("it was changed: %v", err)
	}
}

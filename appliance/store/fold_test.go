package store_test

import (
	"context"
	"os"
	"path/filepath"
	"testing"

	"tramxa/appliance/lib/vfs"
	"tramxa/appliance/store"
)

// TestVerifyReplacesViewFromIncompleteCheckpoint loads a checkpoint that lacks rows, as earlier
// versions could write. Verify must detect the wrong view and replace it.
func TestVerifyReplacesViewFromIncompleteCheckpoint(t *testing.T) {
	root, want := template(t)
	o := inRoot(root)
	o.CheckpointEvery = 1 << 20
	names, err := filepath.Glob(filepath.Join(o.Dir, "checkpoints", "*.txc"))
	if err != nil || len(names) == 0 {
		t.Fatal(names, err)
	}
	keys, err := store.ReadKeys(vfs.OS, o.KeyFile)
	if err != nil {
		t.Fatal(err)
	}
	for _, name := range names {
		if err := store.ShortenCheckpoint(name, keys.Data); err != nil {
			t.Fatal(err)
		}
	}
	if err := os.Remove(filepath.Join(o.Dir, "clean.json")); err != nil {
		t.Fatal(err)
	}
	s := open(t, o)
	if hashOf(t, s) == want {
		t.Fatal("the checkpoint lacks nothing, so this test says nothing")
	}
	r, err := s.Verify(context.Background(), nil)
	if err == nil || r.View == r.Fold {
		t.Fatalf("the wrong view is proven: %+v", r)
	}
	if hashOf(t, s) != want {
		t.Error("after the proof the register is not the fold of the journal")
	}
	checkIntact(t, s, 1, flipCommands)
	mustSave(t, s, 1, flipCommands+1, flipCommands+2)
	closeStore(t, s)
	if err := os.Remove(filepath.Join(o.Dir, "clean.json")); err != nil {
		t.Fatal(err)
	}
	checkIntact(t, open(t, o), 1, flipCommands+2) // from the checkpoint of the stop
}

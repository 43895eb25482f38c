//go:build e2e

package store_test

import (
	"context"
	"path/filepath"
	"strconv"
	"testing"

	"tramxa/appliance/store"
)

func TestA32BitBuildRefuses(t *testing.T) {
	if strconv.IntSize != 32 {
		t.Skip("this is a 64-bit build; run with GOARCH=386")
	}
	_, err := store.Open(context.Background(), store.Options{Dir: t.TempDir(), KeyFile: "k"})
	wantError(t, err, store.Err32Bit)
}

// Each short run adds a table to the view and ends before badger starts to compact.
func TestShortRunsDoNotPileUpTables(t *testing.T) {
	t.Parallel()
	const runs, most = 25, 12
	o := onDisk(t)
	for n := uint64(1); n <= runs; n++ {
		s := open(t, o)
		mustSave(t, s, 1, n, n)
		checkIntact(t, s, 1, n)
		closeStore(t, s)
	}
	if tables, err := filepath.Glob(filepath.Join(o.Dir, "view", "*.sst")); err != nil || len(tables) == 0 || len(tables) > most {
		t.Errorf("got %d tables and the error %v, want 1 to %d", len(tables), err, most)
	}
}

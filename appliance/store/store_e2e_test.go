//go:build e2e

package store_test

import (
	"context"
	"path/filepath"
	"strconv"
	"testing"
	"time"

	"tramxa/appliance/store"
)

//ci:arch
func TestA32BitBuildRefuses(t *testing.T) {
	if strconv.IntSize != 32 {
		t.Skip("this is a 64-bit build; run with GOARCH=386")
	}
	_, err := store.Open(context.Background(), store.Options{Dir: t.TempDir(), KeyFile: "k"})
	wantError(t, err, store.Err32Bit)
}

// Each short run adds a table to the view, and most end before badger starts to compact, which it does after
// a random delay. The tables can exceed the number at which badger stalls writes.
func TestLongRunCompactsTablesOfShortRuns(t *testing.T) {
	t.Parallel()
	const runs, most = 15, 6
	o := onDisk(t)
	for n := uint64(1); n <= runs; n++ {
		s := open(t, o)
		mustSave(t, s, 1, n, n)
		checkIntact(t, s, 1, n)
		closeStore(t, s)
	}
	s := open(t, o)
	mustSave(t, s, 1, runs+1, runs+1)
	for deadline := time.Now().Add(time.Minute); ; time.Sleep(50 * time.Millisecond) {
		tables, err := filepath.Glob(filepath.Join(o.Dir, "view", "*.sst"))
		if len(tables) > 0 && len(tables) <= most {
			break
		}
		if time.Now().After(deadline) {
			t.Fatalf("got %d tables and the error %v, want 1 to %d", len(tables), err, most)
		}
	}
	checkIntact(t, s, 1, runs+1)
	closeStore(t, s)
}

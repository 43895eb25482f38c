//go:build e2e && linux

package backups_test

import (
	"fmt"
	"os"
	"path"
	"path/filepath"
	"runtime/debug"
	"testing"
	"time"

	"tramxa/appliance/fieldwork/slip"
	"tramxa/appliance/population"
	"tramxa/appliance/recovery/backups"
	"tramxa/appliance/store"
	"tramxa/appliance/synthetic/testenv"
)

// TestWardAfterTwentyYears backs up and restores a slip for every area and month of twenty
// years. With 116 areas the manifest is just over the 4 MiB that earlier releases could read.
// TRAMXA_LONG=1 takes 250 areas, 30,000 persons and three nights.
//
//ci:slow
func TestWardAfterTwentyYears(t *testing.T) {
	areas, nights := 116, 0
	w := newFixtureIn(t, tempDir(t), 0, nil)
	if os.Getenv("TRAMXA_LONG") == "1" {
		areas, nights, w = 250, 3, newFixtureIn(t, testenv.DiskDir(t), 0, nil)
		w.commune(t, 30_000)
	}
	w.record(t, 1)
	key := w.s.Keys().Data.Bytes
	content := func(k slip.Key) string {
		return fmt.Sprintf(`{"row":{"ref":"a","table":1,"values":{"name":[%q]}},"by":1,"at":"2026-03-01T00:00:00Z"}`+"\n", k.Path())
	}
	noError(t, os.Mkdir(filepath.Join(w.o.Dir, slip.Dir), 0o700))
	var keys []slip.Key
	for i := range 20 * 12 * areas {
		k := slip.Key{Area: 12<<32 | population.ID(1+i%areas), Month: population.MonthPeriod(2026, 1) + population.Period(i/areas)}
		file, err := slip.Encode(key[:], path.Base(k.Path()), []byte(content(k)))
		noError(t, err)
		noError(t, os.WriteFile(filepath.Join(w.o.Dir, k.Path()), file, 0o600))
		keys = append(keys, k)
	}

	defer debug.SetMemoryLimit(debug.SetMemoryLimit(128 << 20)) // as the station runs
	debug.FreeOSMemory()
	noError(t, os.WriteFile("/proc/self/clear_refs", []byte("5"), 0))
	for night := range nights {
		w.now = w.now.Add(24 * time.Hour)
		began := time.Now()
		w.once(t)
		t.Logf("night %d: %.0f s, peak resident %d MB", night+1, time.Since(began).Seconds(), memoryMB(t, "VmHWM"))
	}
	var c backups.Backup
	if nights > 0 {
		c = w.copies(t, w.stick)[nights-1]
	} else {
		dir := filepath.Join(w.root, "copy")
		_, err := w.s.Backup(t.Context(), dir)
		noError(t, err)
		c, err = backups.OpenFolder(nil, dir)
		noError(t, err)
	}
	if b, err := c.Manifest.Marshal(); err != nil || len(b) <= 4<<20 {
		t.Fatalf("the manifest has %d bytes, %v", len(b), err)
	}

	w.o.Dir = filepath.Join(w.root, "restored")
	src, from := c.FS()
	_, err := store.RestoreFrom(t.Context(), src, from, w.o)
	noError(t, err)
	for _, k := range keys {
		file, err := os.ReadFile(filepath.Join(w.o.Dir, k.Path()))
		noError(t, err)
		if got, err := slip.Decode(key[:], path.Base(k.Path()), file); string(got) != content(k) {
			t.Fatalf("%s: %q, %v", k.Path(), got, err)
		}
	}
}

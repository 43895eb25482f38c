//go:build e2e && linux

package backups_test

import (
	"bytes"
	"context"
	"fmt"
	"os"
	"path/filepath"
	"runtime/debug"
	"strings"
	"testing"
	"time"

	"tramxa/appliance/journal"
	"tramxa/appliance/population"
	"tramxa/appliance/store"
	"tramxa/appliance/synthetic"
	"tramxa/appliance/synthetic/testenv"
)

// TestNightlyBackupAtScale runs two nightly backups of a station with 1,500 persons (30,000
// with TRAMXA_LONG=1). Both must verify within the station's 256 MB of resident memory.
func TestNightlyBackupAtScale(t *testing.T) {
	persons := 1_500
	if os.Getenv("TRAMXA_LONG") == "1" {
		persons = 30_000
	}
	w := newFixtureIn(t, testenv.DiskDir(t), 0, nil) // on a real disk, segments of real size
	w.commune(t, persons)
	defer debug.SetGCPercent(debug.SetGCPercent(50)) // as the station runs
	defer debug.SetMemoryLimit(debug.SetMemoryLimit(128 << 20))
	debug.FreeOSMemory()
	if err := os.WriteFile("/proc/self/clear_refs", []byte("5"), 0); err != nil { // resets the peak
		t.Fatal(err)
	}
	t.Logf("%d persons, %d records; resident %d MB", persons, headOf(w), memoryMB(t, "VmRSS"))
	for night := range 2 {
		w.now = w.now.Add(24 * time.Hour)
		began := time.Now()
		st := w.once(t)
		peak := memoryMB(t, "VmHWM")
		t.Logf("night %d: %.1f s, peak resident %d MB, places hold %d and %d KiB", night+1, time.Since(began).Seconds(), peak,
			st.Places[0].Bytes>>10, st.Places[1].Bytes>>10)
		if peak > 256 {
			t.Errorf("night %d: peak resident memory is %d MB, want at most 256", night+1, peak)
		}
	}
}

func headOf(w *fixture) journal.Seq { h, _ := w.s.Head(); return h }

// memoryMB returns a field of /proc/self/status in MB.
func memoryMB(t *testing.T, field string) int {
	t.Helper()
	b, err := os.ReadFile("/proc/self/status")
	if err != nil {
		t.Fatal(err)
	}
	_, rest, _ := strings.Cut(string(b), field+":")
	var kb int
	if _, err := fmt.Sscan(rest, &kb); err != nil {
		t.Fatalf("%s: %v", field, err)
	}
	return kb >> 10
}

// commune records a synthetic commune, 16 entries per command.
func (w *fixture) commune(t *testing.T, persons int) {
	t.Helper()
	c := synthetic.New(synthetic.Options{Seed: 1, Persons: persons, Mint: 12})
	var entries []population.Entry
	for _, u := range c.Users {
		entries = append(entries, u)
	}
	for _, a := range c.Areas {
		entries = append(entries, a)
	}
	for _, h := range c.Households {
		entries = append(entries, h)
	}
	for at := 0; at < len(entries); at += 16 {
		_, err := w.s.Update(context.Background(), func(tx *store.Tx) error {
			for i, e := range entries[at:min(at+16, len(entries))] {
				kind, version, body, err := population.EncodeBody(tx.GenesisMint(), e)
				if err != nil {
					return err
				}
				d := journal.Draft{Envelope: journal.Envelope{Kind: uint16(kind), Version: version, At: w.now.Unix(), Trusted: true, Actor: 1,
					Device: 2, DeviceSeq: uint64(at + i + 1)}, Body: bytes.Clone(body)}
				if _, err := tx.Add(d); err != nil {
					return err
				}
			}
			return nil
		})
		if err != nil {
			t.Fatal(err)
		}
	}
	if left, _ := filepath.Glob(filepath.Join(w.o.Dir, "checkpoints", "*")); len(left) > 2 {
		t.Errorf("checkpoints: %v", left)
	}
}

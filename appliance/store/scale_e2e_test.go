//go:build e2e

package store_test

import (
	"context"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"time"

	"tramxa/appliance/store"
	"tramxa/appliance/synthetic"
	"tramxa/appliance/synthetic/testenv"
)

// TestACommuneStartsQuickly prints how long a station of 30,000 persons (3,000 in a short run)
// takes to record, stop, start cleanly, start after a crash and verify. It asserts what was
// rebuilt, not the times.
func TestACommuneStartsQuickly(t *testing.T) {
	persons := 3_000
	if long() {
		persons = 30_000
	}
	o := inDir(t, testenv.DiskDir(t))
	o.Log = nil
	s := open(t, o)
	c := synthetic.New(synthetic.Options{Seed: 1, Persons: persons, Mint: 12})
	step := stopwatch(t)
	total := record(t, s, c)
	step("%d persons recorded in %d entries, %d rows", c.PersonCount(), total, s.Status().Rows)
	if err := s.Checkpoint(context.Background()); err != nil {
		t.Fatal(err)
	}
	step("checkpoint of %d rows, %s", s.Status().Rows, sizes(t, o))
	before := hashOf(t, s)
	closeStore(t, s)
	step("clean stop")

	s = open(t, o)
	step("clean start: %+v", s.Status().View)
	closeStore(t, s)
	step("clean stop, nothing new")

	if err := os.Remove(filepath.Join(o.Dir, "clean.json")); err != nil {
		t.Fatal(err)
	}
	s = open(t, o)
	step("start after a cut, from the checkpoint: %+v", s.Status().View)
	if s.Status().View.Trusted || hashOf(t, s) != before {
		t.Error("the view is not what it was")
	}
	step("hash of all rows")
	if _, err := s.Verify(context.Background(), nil); err != nil {
		t.Fatal(err)
	}
	step("verified whole, refold included")
}

func stopwatch(t *testing.T) func(format string, args ...any) {
	last := time.Now()
	return func(format string, args ...any) {
		t.Helper()
		t.Logf("%6.2f s, resident %s MB: "+format, append([]any{time.Since(last).Seconds(), resident()}, args...)...)
		last = time.Now()
	}
}

func sizes(t *testing.T, o store.Options) string {
	t.Helper()
	var parts []string
	for _, dir := range []string{"journal", "view", "checkpoints"} {
		var sum int64
		_ = filepath.WalkDir(filepath.Join(o.Dir, dir), func(_ string, d os.DirEntry, err error) error {
			if err == nil && !d.IsDir() {
				if info, err := d.Info(); err == nil {
					sum += info.Size()
				}
			}
			return nil
		})
		parts = append(parts, dir+" "+strconv.FormatInt(sum>>10, 10)+" KiB")
	}
	return strings.Join(parts, ", ")
}

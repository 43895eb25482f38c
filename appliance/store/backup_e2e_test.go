//go:build e2e || race

package store_test

import (
	"context"
	"os"
	"path/filepath"
	"testing"

	"tramxa/appliance/store"
)

//ci:race
func TestBackupDuringWrites(t *testing.T) {
	o := onDisk(t)
	o.SegmentSize = 8 << 10
	s := open(t, o)
	mustSave(t, s, 9, 1, 30)
	whileClerksSave(t, s, func() {
		for i := range 3 {
			to := filepath.Join(t.TempDir(), "backup")
			m, err := s.Backup(context.Background(), to)
			if err != nil {
				t.Errorf("backup %d: %v", i, err)
				return
			}
			second := o
			second.Dir = filepath.Join(t.TempDir(), "station")
			if _, err := store.Restore(context.Background(), to, second); err != nil {
				t.Errorf("restore %d: %v", i, err)
				return
			}
			r := open(t, second)
			if head, _ := r.Head(); head != m.Seq {
				t.Errorf("restored to %d, the manifest says %d", head, m.Seq)
			}
			checkIntact(t, r, 9, 30)
			closeStore(t, r)
		}
	})
}

func TestBackupReusesARecentCheckpoint(t *testing.T) {
	o := onDisk(t)
	o.Level, o.CheckpointEvery = 7, 1<<20 // the records need a lower level than is allowed
	s := open(t, o)
	const saves = 5000
	mustSave(t, s, 1, 1, saves)
	if err := s.Checkpoint(t.Context()); err != nil {
		t.Fatal(err)
	}
	old := s.Status().Checkpoint
	mustSave(t, s, 1, saves+1, saves+1)
	for _, damaged := range []bool{false, true} {
		if damaged {
			names, _ := filepath.Glob(filepath.Join(o.Dir, "checkpoints", "*.txc"))
			if err := os.Truncate(names[len(names)-1], 1000); err != nil {
				t.Fatal(err)
			}
		}
		to, restored := t.TempDir(), o
		restored.Dir = filepath.Join(t.TempDir(), "station")
		if _, err := s.Backup(t.Context(), to); err != nil {
			t.Fatal(err)
		}
		if got := s.Status().Checkpoint != old; got != damaged {
			t.Errorf("got a new checkpoint: %t, want %t", got, damaged)
		}
		if _, err := store.Restore(t.Context(), to, restored); err != nil {
			t.Fatal(err)
		}
		checkIntact(t, open(t, restored), 1, saves+1)
	}
}

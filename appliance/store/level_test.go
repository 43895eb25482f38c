package store_test

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"testing"

	"tramxa/appliance/journal"
	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/appliance/store"
)

// birthsAt returns a level table in which births require the given level.
func birthsAt(level uint8) func(population.Kind) uint8 {
	return func(k population.Kind) uint8 {
		if k == population.KindBirth {
			return level
		}
		return 1
	}
}

// TestEntriesAboveLevelAreRejected also checks that a raised level survives a restart, lost
// files and a rebuild.
func TestEntriesAboveLevelAreRejected(t *testing.T) {
	defer register.SetLevelsForTest(2, birthsAt(2))()
	o := onDisk(t)
	s := open(t, o)
	mustSave(t, s, 1, 1, 4)
	_, err := save(s, 1, 5) // a birth
	var level *store.LevelError
	if !errors.As(err, &level) || *level != (store.LevelError{Kind: population.KindBirth, Needs: 2, InForce: 1}) {
		t.Fatalf("a birth before its level: %v", err)
	}
	if n, err := missing(s, 1, 5); n != 5 || err != nil {
		t.Fatalf("something of it was written: %d %v", n, err)
	}
	if err := s.RaiseLevel(2); err != nil {
		t.Fatal(err)
	}
	closeStore(t, s) // before anything of the level was written

	s = open(t, o)
	if _, state, err := s.State(context.Background()); err != nil || state.Fold != 1 {
		t.Errorf("rows without a birth are of level %d, %v", state.Fold, err)
	}
	mustSave(t, s, 1, 5, 12)
	_, want, err := s.State(context.Background())
	if err != nil || want.Fold != 2 {
		t.Errorf("rows with a birth are of level %d, %v", want.Fold, err)
	}
	checkIntact(t, s, 1, 12)
	closeStore(t, s)

	if err := os.Remove(filepath.Join(o.Dir, "level.json")); err != nil {
		t.Fatal(err)
	}
	if _, got, err := store.Refold(context.Background(), o); err != nil || got != want {
		t.Errorf("from the journal alone it is %+v, it was %+v, %v", got, want, err)
	}
	s = open(t, o)
	mustSave(t, s, 1, 13, 20)
	if s.Level() != 2 {
		t.Errorf("level %d is written", s.Level())
	}
}

// TestOpenFoldsPendingRecords checks that a view and checkpoints in which an older version left
// births pending are rebuilt.
func TestOpenFoldsPendingRecords(t *testing.T) {
	o := onDisk(t)
	undo := register.SetLevelsForTest(1, birthsAt(255))
	s := open(t, o)
	mustSave(t, s, 1, 1, 20)
	closeStore(t, s)
	undo()
	defer register.SetLevelsForTest(2, birthsAt(2))()
	for _, marker := range []bool{true, false} {
		if !marker {
			if err := os.Remove(filepath.Join(o.Dir, "clean.json")); err != nil {
				t.Fatal(err)
			}
		}
		s = open(t, o)
		if found := s.Status().View; found.Trusted || found.Checkpoint != 0 && marker {
			t.Errorf("the old rows are believed: %+v", found)
		}
		err := s.View(context.Background(), func(v *register.View) error {
			if quarantined, pending := v.CountUnfolded(); quarantined+pending > 0 || v.Level() != 2 {
				t.Errorf("%d quarantined, %d pending, level %d", quarantined, pending, v.Level())
			}
			return v.Err()
		})
		if err != nil {
			t.Fatal(err)
		}
		checkIntact(t, s, 1, 20)
		closeStore(t, s)
	}
}

// TestKindsOfFutureLevelsAreRejected checks that kinds defined for a later level cannot be written.
func TestKindsOfFutureLevelsAreRejected(t *testing.T) {
	s := open(t, onDisk(t))
	mustSave(t, s, 1, 1, 4)
	before, _ := s.Head()
	for _, k := range population.Kinds() {
		if k.Level() <= int(register.MaxLevel()) {
			continue
		}
		_, err := s.Update(context.Background(), func(tx *store.Tx) error {
			_, err := tx.Add(journal.Draft{Envelope: journal.Envelope{Kind: uint16(k), Version: 1}})
			return err
		})
		var level *store.LevelError
		if !errors.As(err, &level) || level.Kind != k {
			t.Errorf("%s: %v", k, err)
		}
	}
	if after, _ := s.Head(); after != before {
		t.Errorf("%d records were written", after-before)
	}
}

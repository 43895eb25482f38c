package backups_test

import (
	"errors"
	"os"
	"path/filepath"
	"testing"
	"time"

	"tramxa/appliance/fieldwork/slip"
	"tramxa/appliance/population"
	"tramxa/appliance/recovery/backups"
	"tramxa/appliance/store"
	"tramxa/appliance/store/inventory"
)

func noError(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// saveRow adds a row to the slip of an area in March 2026, and returns the slip's file.
func (w *fixture) saveRow(t *testing.T, area population.ID, ref string) string {
	key := w.s.Keys().Data.Bytes
	slips, err := slip.Open(slip.Options{Dir: w.o.Dir, Key: key[:], Ledger: w.s.Inventory()})
	noError(t, err)
	k := slip.Key{Area: 12<<32 | area, Month: population.MonthPeriod(2026, 3)}
	_, err = slips.Put(k, 1, slip.Row{Ref: ref, Table: 1})
	noError(t, err)
	return k.Path()
}

// TestDamagedJournalIsNotBlamedOnTheDrive damages a segment that the drive has intact. The station must
// report it on every night, whether or not the backup is restored.
func TestDamagedJournalIsNotBlamedOnTheDrive(t *testing.T) {
	w := newFixture(t, nil)
	w.record(t, 200)
	w.once(t)
	segments, _ := filepath.Glob(filepath.Join(w.o.Dir, "journal", "*", "lane0", "*"))
	if len(segments) < 3 {
		t.Fatalf("got %d segments, want a sealed one", len(segments))
	}
	flip(t, segments[1])
	for night := range 8 {
		w.now = w.now.Add(24 * time.Hour)
		w.record(t, 1)
		st, _ := w.night.RunOnce(t.Context())
		if len(st.Places) != 2 {
			t.Fatalf("got %d targets, want 2", len(st.Places))
		}
		for _, p := range st.Places {
			if p.Problem != backups.SourceDamaged {
				t.Errorf("night %d, %s: got the problem %q (%s), want %q", night, p.Kind, p.Problem, p.Error, backups.SourceDamaged)
			}
		}
	}
}

// TestDamagedItemKeepsItsGoodCopy damages a slip that is intact only on the USB drive, which
// retains one backup and receives it from a target that never had the intact slip.
func TestDamagedItemKeepsItsGoodCopy(t *testing.T) {
	w := newFixture(t, func(_ *fixture, o *backups.Options) { o.Keep = backups.RetentionPolicy{Days: 1} })
	w.record(t, 1)
	name := w.saveRow(t, 1, "a")
	both := w.targets
	w.targets = both[1:]
	w.once(t)

	flip(t, filepath.Join(w.o.Dir, name))
	w.targets, w.now = both, w.now.Add(24*time.Hour)
	for _, p := range w.once(t).Places {
		if p.Problem != backups.Incomplete || p.Verified == backups.Unverified {
			t.Errorf("%s: problem %q, proven %q", p.Dir, p.Problem, p.Verified)
		}
	}
	list := w.copies(t, w.stick)
	if len(list) != 2 {
		t.Fatalf("the stick has %d copies, want the good one and the new one", len(list))
	}
	proof, err := backups.VerifyByRestore(t.Context(), list[1], backups.VerifyOptions{KeyFile: w.o.KeyFile, Work: w.root})
	if err != nil || len(proof.Items) != 1 {
		t.Errorf("the new copy lacks %v, %v", []inventory.Problem(proof.Items), err)
	}
	done, err := backups.RepairItems(t.Context(), w.s, list)
	if err != nil || len(done) != 1 || done[0] != (backups.RepairResult{Name: name, Outcome: inventory.Restored}) {
		t.Fatalf("RepairItems = %v, %v", done, err)
	}
	w.now = w.now.AddDate(0, 0, 7)
	if st := w.once(t); st.Places[0].Problem != backups.NoProblem || len(w.copies(t, w.stick)) != 1 {
		t.Errorf("after the repair: %+v", st)
	}
}

func TestDamagedItemInBackupDoesNotBlockRestore(t *testing.T) {
	w := newFixture(t, nil)
	w.record(t, 1)
	bad, good := w.saveRow(t, 1, "a"), w.saveRow(t, 2, "b")
	dir := filepath.Join(w.root, "copy")
	_, err := w.s.Backup(t.Context(), dir)
	noError(t, err)
	noError(t, os.Remove(filepath.Join(dir, bad)))
	if _, err := store.VerifyBackup(t.Context(), nil, dir, w.s.Keys()); !errors.Is(err, store.ErrBadBackup) {
		t.Errorf("VerifyBackup: %v", err)
	}
	w.o.Dir = filepath.Join(w.root, "restored")
	_, err = store.RestoreReadable(t.Context(), nil, dir, w.o)
	noError(t, err)
	w.open(t)
	problems, err := w.s.CheckItems(t.Context())
	if err != nil || len(problems) != 1 || problems[0].Name != bad {
		t.Errorf("CheckItems = %v, %v", []inventory.Problem(problems), err)
	}
	_, err = w.s.Inventory().Read(good)
	noError(t, err)
}

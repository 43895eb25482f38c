package backups_test

import (
	"bytes"
	"crypto/rand"
	mathrand "math/rand/v2"
	"os"
	"path/filepath"
	"testing"
	"time"

	"tramxa/appliance/lib/vfs"
	"tramxa/appliance/lib/vfs/crashfs"
	"tramxa/appliance/recovery/backups"
	"tramxa/appliance/store/inventory"
)

var sheetDay = time.Date(2027, 12, 30, 2, 0, 0, 0, time.UTC)

// releasedSheet returns a sheet as release 0.5.0 leaves it, and its encrypted keys.
func releasedSheet(t *testing.T) (*crashfs.FS, backups.Sheet, []byte) {
	keys, err := os.ReadFile("testdata/keys1.sealed")
	noError(t, err)
	disk := crashfs.New(crashfs.Options{})
	s := backups.Sheet{FS: disk, Dir: filepath.FromSlash("/station")}
	noError(t, disk.MkdirAll(s.Dir, 0o700))
	noError(t, vfs.WriteFileAtomic(disk, filepath.Join(s.Dir, backups.KeysFileName), keys, 0o600))
	return disk, s, keys
}

func TestSheetIsDueAfterAYear(t *testing.T) {
	disk, s, keys := releasedSheet(t)
	want := func(when string, now time.Time, due bool) {
		t.Helper()
		noError(t, s.Keep(now, true))
		if got := s.Status(); got.Due(now) != due || got.Unconfirmed {
			t.Errorf("%s: got %+v, want a confirmed sheet with due = %t", when, got, due)
		}
	}
	noError(t, s.Keep(sheetDay.AddDate(-18, 0, 0), false)) // a dead clock battery
	want("after the upgrade", sheetDay, false)
	record, err := vfs.ReadFile(disk, filepath.Join(s.Dir, inventory.SheetName), 1<<20)
	noError(t, err)
	golden(t, "sheet1.json", record)
	want("on New Year's Day", sheetDay.AddDate(0, 0, 2), false)
	want("after 364 days", sheetDay.AddDate(0, 0, 364), false)
	want("after 366 days", sheetDay.AddDate(0, 0, 366), true)
	noError(t, s.Confirm(keys))
	want("confirmed in a mistyped year", sheetDay.AddDate(50, 0, 0), false)
	want("with the year corrected", sheetDay.AddDate(2, 0, 0), false)
	want("a year later", sheetDay.AddDate(3, 0, 0), true)
}

func TestSheetKeepsItsPlaceInTheRegister(t *testing.T) {
	_, s, keys := releasedSheet(t)
	noError(t, s.ReplaceAfter(keys, 7))
	noError(t, s.Keep(sheetDay, true))
	noError(t, s.Confirm(keys))
	if got := s.Status().After; got != 7 {
		t.Errorf("confirmed: got record %d, want 7", got)
	}
	noError(t, s.Replace(keys, true))
	if got := s.Status().After; got != 0 {
		t.Errorf("replaced by a sheet of unknown age: got record %d, want 0", got)
	}
}

func TestPowerCutWhileReplacingSheet(t *testing.T) {
	next, err := backups.SealKeys(fixedKeys(t), fixedCode(t), rand.Reader)
	noError(t, err)
	for cut, done := 1, false; !done; cut++ {
		disk, s, old := releasedSheet(t)
		noError(t, s.Keep(sheetDay, true))
		disk.CutPowerAt(cut)
		done = s.Replace(next, false) == nil
		disk.Crash(mathrand.New(mathrand.NewPCG(uint64(cut), 1)))
		keys, err := s.Keys()
		noError(t, err)
		noError(t, s.Keep(sheetDay, true))
		noError(t, disk.Remove(filepath.Join(s.Dir, backups.KeysFileName)))
		_, err = s.Heal()
		noError(t, err)
		if healed, _ := s.Keys(); !bytes.Equal(healed, keys) {
			t.Errorf("cut %d: got other keys after healing, want those that were in force", cut)
		}
		if replaced := !bytes.Equal(keys, old); replaced && !s.Status().Unconfirmed || done && !replaced {
			t.Errorf("cut %d: got replaced = %t and %+v, want the old sheet or an unconfirmed one", cut, replaced, s.Status())
		}
	}
}

func FuzzSheetRecord(f *testing.F) {
	b, _ := os.ReadFile("testdata/sheet1.json") // TestSheetIsDueAfterAYear reports its absence
	f.Add(b)
	f.Fuzz(func(t *testing.T, record []byte) {
		disk, s, _ := releasedSheet(t)
		noError(t, vfs.WriteFileAtomic(disk, filepath.Join(s.Dir, inventory.SheetName), record, 0o600))
		noError(t, disk.Remove(filepath.Join(s.Dir, backups.KeysFileName)))
		healed, err := s.Heal()
		if _, unusable := s.Keys(); err != nil || healed != (unusable == nil) {
			t.Errorf("got healed = %t, %v and the keys' error %v, want usable keys or none", healed, err, unusable)
		}
	})
}

//go:build e2e

package store_test

import (
	"context"
	"errors"
	"math/rand/v2"
	"os"
	"path/filepath"
	"testing"

	"tramxa/appliance/population"
	"tramxa/appliance/store"
)

const (
	crowds    = 30 // commands of a template
	crowdSize = 60 // persons of one command
)

// crowd is a command that registers many persons at once.
func crowd(s *store.Store, n uint64) error {
	_, err := s.Update(context.Background(), func(tx *store.Tx) error {
		if err := content(tx, 1, n); err != nil { // its household too
			return err
		}
		house := tx.View().HouseholdAt(tx.View().AreaByNumber(1), population.HouseholdNumber{Number: uint32(n/8) + 1})
		for i := range uint64(crowdSize) {
			d, err := draft(tx.GenesisMint(), population.PersonRegistered{
				Household: house, Date: population.Date{Year: 2027, Month: 1, Day: 4}, Period: population.MonthPeriod(2027, 1),
				Member: member(tx.NextID(), population.RelOther, "Nguyễn "+cachedRange(n)+" "+cachedRange(i), population.Male, uint16(1950+i)),
			}, 1, n)
			if err != nil {
				return err
			}
			if _, err := tx.Add(d); err != nil {
				return err
			}
		}
		return nil
	})
	return err
}

// day runs commands, reads, a compaction and a checkpoint.
func day(t *testing.T, s *store.Store, compact bool) {
	t.Helper()
	for n := uint64(crowds + 1); n <= crowds+3; n++ {
		if err := crowd(s, n); err != nil {
			t.Fatalf("command %d: %v", n, err)
		}
		if compact {
			s.Compact()
		}
	}
	again(t, s, func() error { return s.Checkpoint(context.Background()) })
}

// TestFlippedBitInOpenViewLosesNoRows flips a bit in a table of an open station. No command may
// be lost or duplicated, and neither the checkpoint nor the view left by Close may lack a row.
func TestFlippedBitInOpenViewLosesNoRows(t *testing.T) {
	flips := 6
	if long() {
		flips = 200
	}
	from := quickDir(t)
	o := inRoot(from)
	initStation(t, o)
	s := open(t, o)
	for n := uint64(1); n <= crowds; n++ {
		if err := crowd(s, n); err != nil {
			t.Fatal(err)
		}
	}
	closeStore(t, s)
	copied := func() store.Options {
		root := quickDir(t)
		if err := os.CopyFS(root, os.DirFS(from)); err != nil {
			t.Fatal(err)
		}
		return inRoot(root)
	}
	whole := open(t, copied())
	day(t, whole, true)
	want := stateOf(t, whole)
	closeStore(t, whole)

	rng := rand.New(rand.NewPCG(21, 22))
	count := map[string]int{}
	for i := range flips {
		o := copied()
		s := open(t, o)
		name := flipTable(t, rng, o)
		day(t, s, i%2 == 0)
		if got := stateOf(t, s); got != want {
			t.Fatalf("flip %d, %s: %+v, want %+v", i, name, got, want)
		}
		met := s.Status().Rebuilds > 0
		stopped := s.Close()
		left := open(t, o)
		trusted := left.Status().View.Trusted
		if got := stateOf(t, left); got != want {
			t.Fatalf("flip %d, %s: the stop left %+v, want %+v", i, name, got, want)
		}
		closeStore(t, left)
		if err := errors.Join(os.Remove(filepath.Join(o.Dir, "clean.json")), os.RemoveAll(filepath.Join(o.Dir, "view"))); err != nil {
			t.Fatal(err)
		}
		kept := open(t, o)
		if got := stateOf(t, kept); got != want || kept.Status().View.Checkpoint == 0 {
			t.Fatalf("flip %d, %s: the checkpoint has %+v, want %+v", i, name, got, want)
		}
		closeStore(t, kept)
		switch {
		case met:
			count["found while it ran"]++
		case stopped != nil || !trusted:
			count["found by the stop or the start"]++
		default:
			count["gone with its table, which was read before"]++
		}
		if err := os.RemoveAll(filepath.Dir(o.Dir)); err != nil {
			t.Fatal(err)
		}
	}
	t.Logf("%d flips: %v", flips, count)
}

// TestStopOfLargeView stops a station without a scan of its rows. The next start must reuse the view only
// if it is whole. The test is not parallel, because a bad block in any view of the process forces a scan.
func TestStopOfLargeView(t *testing.T) {
	o := inRoot(quickDir(t))
	initStation(t, o)
	s := open(t, o)
	for n := uint64(1); n <= crowds; n++ {
		if err := crowd(s, n); err != nil {
			t.Fatal(err)
		}
	}
	want := stateOf(t, s)
	restart := func(after string, trusted bool) {
		t.Helper()
		s = open(t, o)
		if got := s.Status().View; got.Trusted != trusted {
			t.Fatalf("after %s: got %+v, want trusted = %t", after, got, trusted)
		}
		if got := stateOf(t, s); got != want {
			t.Fatalf("after %s: got %+v, want %+v", after, got, want)
		}
	}
	stop := func() {
		t.Helper()
		if err := s.CloseAsLarge(); err != nil {
			t.Fatal(err)
		}
	}
	stop()
	if got, _ := filepath.Glob(filepath.Join(o.Dir, "checkpoints", "*")); len(got) != 0 {
		t.Errorf("got checkpoints %v, want none", got)
	}
	restart("a clean stop", true)

	if err := os.WriteFile(filepath.Join(o.Dir, "view", "999999.sst"), nil, 0o600); err != nil {
		t.Fatal(err)
	}
	stop()
	restart("a table that Windows could not delete", true)

	// One flipped bit would not do: a compressed block may still decode to the same bytes.
	tables, _ := filepath.Glob(filepath.Join(o.Dir, "view", "*.sst"))
	f, err := os.OpenFile(tables[0], os.O_WRONLY, 0)
	if err != nil {
		t.Fatal(err)
	}
	_, err = f.WriteAt(make([]byte, 64), 100)
	if err := errors.Join(err, f.Close()); err != nil {
		t.Fatal(err)
	}
	if err := s.CloseAsLarge(); err == nil {
		t.Fatal("got no error for a damaged block, want one")
	}
	restart("a damaged block", false)

	s.SuspectWhileClosing()
	stop()
	if got, _ := filepath.Glob(filepath.Join(o.Dir, "checkpoints", "*")); len(got) != 1 {
		t.Errorf("got checkpoints %v after a report of damage, want the one of a full scan", got)
	}
	restart("a false report of damage", true)

	// After a power cut, Windows may show zeros for the pages of a table that it had not written yet.
	stop()
	tables, _ = filepath.Glob(filepath.Join(o.Dir, "view", "*.sst"))
	b, err := os.ReadFile(tables[0])
	clear(b[len(b)/2:])
	if err := errors.Join(err, os.WriteFile(tables[0], b, 0o600)); err != nil {
		t.Fatal(err)
	}
	restart("lost writes", false)
	stop()
}

// flipTable flips a bit in a table of an open view, larger tables more often.
func flipTable(t *testing.T, rng *rand.Rand, o store.Options) string {
	t.Helper()
	tables, err := filepath.Glob(filepath.Join(o.Dir, "view", "*.sst"))
	if err != nil || len(tables) == 0 {
		t.Fatalf("no tables, %v", err)
	}
	var sizes []int64
	var total int64
	for _, name := range tables {
		info, err := os.Stat(name)
		if err != nil {
			t.Fatal(err)
		}
		sizes = append(sizes, info.Size())
		total += info.Size()
	}
	at := rng.Int64N(total)
	i := 0
	for ; at >= sizes[i]; i++ {
		at -= sizes[i]
	}
	f, err := os.OpenFile(tables[i], os.O_RDWR, 0)
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	b := make([]byte, 1)
	if _, err := f.ReadAt(b, at); err != nil {
		t.Fatal(err)
	}
	b[0] ^= 1 << rng.IntN(8)
	if _, err := f.WriteAt(b, at); err != nil { // the mapping shows it at once
		t.Fatal(err)
	}
	return filepath.Base(tables[i])
}

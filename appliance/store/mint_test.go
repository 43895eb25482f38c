package store_test

import (
	"context"
	"errors"
	"math/rand/v2"
	"os"
	"path/filepath"
	"testing"

	"tramxa/appliance/journal"
	"tramxa/appliance/lib/vfs/crashfs"
	"tramxa/appliance/population"
	"tramxa/appliance/store"
)

// givenOut returns the ids that the records after a sequence have introduced.
func givenOut(t testing.TB, s *store.Store, after journal.Seq) (ids []population.ID) {
	t.Helper()
	err := s.Journal(journal.LaneRegister).Read(context.Background(), after+1, func(r journal.Record) error {
		env, err := r.Envelope()
		if err != nil {
			return err
		}
		e, err := population.DecodeBody(population.Mint(s.Origin().Mint), population.Kind(env.Kind), env.Version, r.Body)
		if err != nil {
			return err
		}
		for _, n := range population.RefFields(e) {
			if n.New {
				ids = append(ids, n.ID)
			}
		}
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	return ids
}

// TestCopiesAllocateDistinctIDs restores two copies from one backup, copies one of them again,
// and lets all write without a hub. No id may be allocated twice, even after hub grants and
// restarts.
func TestCopiesAllocateDistinctIDs(t *testing.T) {
	root := quickDir(t)
	o := inRoot(root)
	initStation(t, o)
	s := open(t, o)
	mustSave(t, s, 1, 1, 20)
	old := filepath.Join(root, "old")
	if _, err := s.Backup(context.Background(), old); err != nil {
		t.Fatal(err)
	}
	head, _ := s.Head()
	by := map[population.ID]string{}
	note := func(who string, s *store.Store, after journal.Seq) {
		ids := givenOut(t, s, after)
		if len(ids) == 0 {
			t.Fatalf("%s gave out nothing", who)
		}
		for _, id := range ids {
			if other, taken := by[id]; taken {
				t.Fatalf("%v was given out by %s and by %s", id, other, who)
			}
			by[id] = who
		}
	}
	note("the common past", s, 0)
	mustSave(t, s, 1, 21, 40)
	note("the lost disk", s, head)
	if c, waits := s.CopyID(); c != (store.CopyID{}) || waits {
		t.Fatal("the first copy is not taken for it")
	}
	closeStore(t, s)

	restore := func(from, name string) store.Options {
		ro := o
		ro.Dir = filepath.Join(root, name)
		if _, err := store.Restore(context.Background(), from, ro); err != nil {
			t.Fatal(err)
		}
		return ro
	}
	for i, name := range []string{"a", "b"} {
		ro := restore(old, name)
		s := open(t, ro)
		mustSave(t, s, 2, 1, 10)
		c, waits := s.CopyID()
		if !waits {
			t.Fatal("a restored copy waits for no number")
		}
		if err := s.SetGrantedMint(store.CopyID{1}, 99); err != nil { // of another copy
			t.Fatal(err)
		}
		granted := population.Mint(100_001 + i)
		if err := s.SetGrantedMint(c, granted); err != nil {
			t.Fatal(err)
		}
		closeStore(t, s)
		s = open(t, ro)
		mustSave(t, s, 2, 11, 20)
		if again, waits := s.CopyID(); again != c || waits {
			t.Fatal("what was granted is forgotten")
		}
		ids := givenOut(t, s, head)
		if ids[0].Mint() < 1<<31 || ids[len(ids)-1].Mint() != granted {
			t.Fatalf("ids from %v to %v", ids[0], ids[len(ids)-1])
		}
		note(name, s, head)
		checkIntact(t, s, 2, 20)
		if name == "a" {
			if _, err := s.Backup(context.Background(), filepath.Join(root, "later")); err != nil {
				t.Fatal(err)
			}
			at, _ := s.Head()
			mustSave(t, s, 2, 21, 30)
			note("a, later", s, at)
			c := open(t, restore(filepath.Join(root, "later"), "c"))
			mustSave(t, c, 3, 1, 10)
			note("c", c, at)
		}
	}
}

// TestDamagedMintFileResetsCopyID checks that a copy that has lost its mint does not reuse an old one.
func TestDamagedMintFileResetsCopyID(t *testing.T) {
	p := newPast(t)
	s := open(t, p.restored)
	was, _ := s.CopyID()
	closeStore(t, s)
	name := filepath.Join(p.restored.Dir, "mint.json")
	b, err := os.ReadFile(name)
	if err != nil {
		t.Fatal(err)
	}
	for _, bad := range [][]byte{nil, b[:len(b)/2], append([]byte{b[0] ^ 4}, b[1:]...)} {
		if err := os.WriteFile(name, bad, 0o600); err != nil {
			t.Fatal(err)
		}
		s := open(t, p.restored)
		is, waits := s.CopyID()
		if is == was || is == (store.CopyID{}) || !waits {
			t.Fatal("a damaged number is used")
		}
		closeStore(t, s)
		was = is
	}
}

// TestMintSurvivesPowerCut cuts the power during a restore and a grant. The result must be no
// station, or one with a new CopyID.
//
//ci:norace
func TestMintSurvivesPowerCut(t *testing.T) {
	disk := crashfs.New(crashfs.Options{})
	o := store.Options{Dir: "station", KeyFile: "keys/station.key", FS: disk, ViewDir: filepath.Join(quickDir(t), "view"), Reserve: 1, Now: fixedNow}
	initStation(t, o)
	s := open(t, o)
	mustSave(t, s, 1, 1, 5)
	if _, err := s.Backup(context.Background(), "old"); err != nil {
		t.Fatal(err)
	}
	closeStore(t, s)
	const granted = 100_001
	attempt := func(disk *crashfs.FS) (store.Options, error) {
		co := o
		co.Dir, co.FS, co.ViewDir = "restored", disk, filepath.Join(quickDir(t), "view")
		if _, err := store.Restore(context.Background(), "old", co); err != nil {
			return co, err
		}
		s, err := store.Open(context.Background(), co)
		if err != nil {
			return co, err
		}
		c, _ := s.CopyID()
		return co, errors.Join(s.SetGrantedMint(c, granted), s.Close())
	}
	whole := disk.Clone()
	before := whole.ModifyingCalls()
	if _, err := attempt(whole); err != nil {
		t.Fatal(err)
	}
	calls, rng := whole.ModifyingCalls()-before, rand.New(rand.NewPCG(3, 4))
	stations := 0
	for cut := 1; cut <= calls; cut += 1 + rng.IntN(3) {
		copied := disk.Clone()
		copied.CutPowerAt(cut)
		co, _ := attempt(copied)
		copied.Crash(rng)
		co.ViewDir = filepath.Join(quickDir(t), "view")
		s, err := store.Open(context.Background(), co)
		if errors.Is(err, store.ErrNoStation) || errors.Is(err, journal.ErrFormat) { // half of a genesis is none
			continue
		}
		if err != nil {
			t.Fatalf("cut %d of %d: %v", cut, calls, err)
		}
		stations++
		if c, _ := s.CopyID(); c == (store.CopyID{}) {
			t.Fatalf("cut %d of %d: a copy gives out ids as the first", cut, calls)
		}
		if _, err := save(s, 2, 1); err != nil {
			t.Fatal(err)
		}
		closeStore(t, s)
	}
	if stations == 0 {
		t.Fatal("no cut left a station")
	}
}

func TestChangeMint(t *testing.T) {
	const national = 52_000_007
	p := newPast(t)
	step := func(s *store.Store, c store.CopyID, answer, want population.Mint, wants bool) {
		t.Helper()
		var got population.Mint
		err := s.ChangeMint(c, answer)
		_, err2 := s.Update(t.Context(), func(tx *store.Tx) error { got = tx.NextID().Mint(); return nil })
		if err != nil || err2 != nil || got != want || s.NeedsNationwideMint() != wants {
			t.Fatalf("after the answer %d: mint %d, want %d; asks again: %t; %v, %v", answer, got, want, s.NeedsNationwideMint(), err, err2)
		}
	}
	s := open(t, p.restored)
	c, _ := s.CopyID()
	first := population.Mint(s.Origin().Mint)
	if err := s.SetGrantedMint(c, 100_001); err != nil { // by a released hub
		t.Fatal(err)
	}
	step(s, store.CopyID{1}, national, 100_001, true)
	step(s, c, first, 100_001, true)
	step(s, c, national, national, false)
	closeStore(t, s)

	// Without the file the station is its first copy.
	for answer, want := range map[population.Mint]population.Mint{first: first, national: national} {
		if err := os.Remove(filepath.Join(p.restored.Dir, "mint.json")); err != nil {
			t.Fatal(err)
		}
		s = open(t, p.restored)
		step(s, store.CopyID{1}, 100_002, first, true)
		step(s, store.CopyID{1}, answer, want, false)
		closeStore(t, s)
		s = open(t, p.restored)
		step(s, store.CopyID{1}, national+1, want, false)
		closeStore(t, s)
	}
}

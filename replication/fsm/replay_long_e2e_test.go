//go:build e2e || race

package fsm_test

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"tramxa/appliance/journal"
	"tramxa/replication/fsm"
)

//ci:norace
func TestGroupingDoesNotAffectState(t *testing.T) {
	log, want := history(t)
	for seed := range uint64(3) {
		if replay(t, log, seed).hash() != want {
			t.Fatalf("seed %d: another state", seed)
		}
	}
}

// TestFlippedBitsNeverGiveAWrongState flips bits in the files of a closed database. Either
// reading fails, or the database opens with its old or an earlier state or is set aside, and
// replaying the log restores the right state.
//
//ci:norace
func TestFlippedBitsNeverGiveAWrongState(t *testing.T) {
	src := t.TempDir()
	log, want := history(t)
	m := open(t, src)
	m.applyAll(log, rand.New(rand.NewPCG(6, 6)))
	if err := m.Close(); err != nil {
		t.Fatal(err)
	}
	rng := rand.New(rand.NewPCG(8, 8))
	for try := range tries(6, 60) {
		dir := t.TempDir()
		if err := os.CopyFS(dir, os.DirFS(src)); err != nil {
			t.Fatal(err)
		}
		where := flip(t, rng, dir)
		f, err := fsm.Open(options(dir))
		if err != nil {
			t.Fatalf("try %d: a damaged database must be set aside: %v", try, err)
		}
		stopped := false
		for group := range slices.Chunk(log, 20) {
			for _, r := range f.ApplyBatch(group) {
				err, _ := r.(error)
				stopped = stopped || errors.Is(err, fsm.ErrStopped)
			}
		}
		var got journal.Hash
		err = f.View(func(v *fsm.View) (err error) { got, err = hashOf(v); return err })
		if err == nil && !stopped && got != want {
			t.Fatalf("try %d, %s: a wrong state without a word", try, where)
		}
		if err := f.Close(); err != nil {
			t.Fatal(err)
		}
	}
}

// hashOf computes the state hash and converts a badger panic into an error.
func hashOf(v *fsm.View) (h journal.Hash, err error) {
	defer func() {
		if p := recover(); p != nil {
			err = errors.New("badger gave up")
		}
	}()
	return v.Hash()
}

func tries(ordinary, long int) int {
	if os.Getenv("TRAMXA_LONG") == "1" {
		return long
	}
	return ordinary
}

func flip(t *testing.T, rng *rand.Rand, dir string) string {
	t.Helper()
	var files []string
	err := filepath.Walk(dir, func(path string, info os.FileInfo, err error) error {
		if err == nil && info.Mode().IsRegular() && info.Size() > 0 && !strings.Contains(path, "LOCK") && info.Name() != "CURRENT" {
			files = append(files, path)
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	name := files[rng.IntN(len(files))]
	b, err := os.ReadFile(name)
	if err != nil {
		t.Fatal(err)
	}
	at := rng.IntN(min(len(b), 64<<10))
	b[at] ^= 1 << rng.IntN(8)
	if err := os.WriteFile(name, b, 0o600); err != nil {
		t.Fatal(err)
	}
	return fmt.Sprintf("byte %d of %s", at, filepath.Base(name))
}

//go:build e2e

package fsm_test

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/hashicorp/raft"

	"tramxa/appliance/journal"
	"tramxa/appliance/lib/badblocks"
	"tramxa/replication/fsm"
	"tramxa/replication/replicationtest"
)

// worn creates a state like that of an old node: one large table, and small ones that badger
// compacts soon after the next start.
func worn(t *testing.T) (dir string, want journal.Hash, log []*raft.Log) {
	t.Helper()
	dir = t.TempDir()
	var all []*replicationtest.Station
	m := open(t, dir)
	for i := range 8 {
		s := grown(t, journal.Station(i+1), 220)
		m.register(s)
		if v := m.take(s, 1, 200); v.Outcome != fsm.Accepted {
			t.Fatal(v)
		}
		all = append(all, s)
	}
	for i := range 4 {
		log = append(log, m.log...)
		if err := m.Close(); err != nil {
			t.Fatal(err)
		}
		m = open(t, dir)
		for _, s := range []*replicationtest.Station{all[i], all[7-i]} {
			if v := m.take(s, 201, 10); v.Outcome != fsm.Accepted {
				t.Fatal(v)
			}
		}
	}
	want = m.hash()
	if err := m.Close(); err != nil {
		t.Fatal(err)
	}
	return dir, want, append(log, m.log...)
}

func tables(t *testing.T, dir string) []string {
	t.Helper()
	all, err := filepath.Glob(filepath.Join(dir, "state-*", "*.sst"))
	if err != nil {
		t.Fatal(err)
	}
	return all
}

// flipAt flips a random bit of a file.
func flipAt(t *testing.T, name string, rng *rand.Rand) string {
	t.Helper()
	f, err := os.OpenFile(name, os.O_RDWR, 0)
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	st, err := f.Stat()
	if err != nil {
		t.Fatal(err)
	}
	at, bit, b := rng.Int64N(st.Size()), rng.IntN(8), []byte{0}
	if _, err := f.ReadAt(b, at); err != nil {
		t.Fatal(err)
	}
	b[0] ^= 1 << bit
	if _, err := f.WriteAt(b, at); err != nil {
		t.Fatal(err)
	}
	return fmt.Sprintf("bit %d of byte %d of %d in %s", bit, at, st.Size(), filepath.Base(name))
}

// TestFlippedBitInOpenDatabaseIsDetected flips a bit in a table during compaction. No snapshot
// may lack a row or have a wrong hash, and the next start must not accept an incomplete state.
func TestFlippedBitInOpenDatabaseIsDetected(t *testing.T) {
	tries := 3
	if os.Getenv("TRAMXA_LONG") == "1" {
		tries = 100
	}
	src, want, log := worn(t)
	rng := rand.New(rand.NewPCG(8, 8))
	found := map[string]int{}
	for i := range tries {
		dir := t.TempDir()
		if err := os.CopyFS(dir, os.DirFS(src)); err != nil {
			t.Fatal(err)
		}
		m := opened(t, dir)
		before := tables(t, dir)
		name := before[0]
		for _, other := range before {
			if size(other) > size(name) {
				name = other
			}
		}
		if i%3 == 0 {
			name = before[rng.IntN(len(before))]
		}
		what := flipAt(t, name, rng)
		if i%2 == 0 { // badger merges first, or meets the bit
			met := badblocks.Count()
			for end := time.Now().Add(20 * time.Second); len(tables(t, dir)) >= len(before) && badblocks.Count() == met && time.Now().Before(end); {
				time.Sleep(20 * time.Millisecond)
			}
		}
		how := outcome(t, m, want)
		if err := m.Close(); err != nil {
			t.Fatal(err)
		}
		if m = open(t, dir); m.Damage() != nil {
			how += ", set aside at the start"
		} else if m.Applied().Index < log[len(log)-1].Index {
			how += ", an earlier state at the start"
		}
		m.applyAll(log, rng) // as raft does with what the state does not contain
		if m.hash() != want {
			t.Errorf("try %d, %s (%s): a start takes another state for whole", i, what, how)
		}
		if err := m.Close(); err != nil {
			t.Fatal(err)
		}
		found[how]++
	}
	t.Logf("%d flipped bits: %v", tries, found)
}

// opened is open with caches so small that rows are read from the disk.
func opened(t *testing.T, dir string) *machine {
	t.Helper()
	o := options(dir)
	o.BlockCache = 32 << 10
	f, err := fsm.Open(o)
	if err != nil {
		t.Fatal(err)
	}
	m := &machine{FSM: f, t: t, index: f.Applied().Index}
	t.Cleanup(func() { _ = m.Close() })
	return m
}

func size(name string) int64 {
	st, err := os.Stat(name)
	if err != nil {
		return 0 // merged meanwhile
	}
	return st.Size()
}

// outcome takes a snapshot, which must fail or hold everything.
func outcome(t *testing.T, m *machine, want journal.Hash) string {
	t.Helper()
	s, err := m.Snapshot()
	if errors.Is(err, fsm.ErrDamaged) {
		return "found before the snapshot"
	}
	if err != nil {
		t.Fatal(err)
	}
	defer s.Release()
	var sink memorySink
	if err := s.Persist(&sink); err != nil {
		if !errors.Is(err, fsm.ErrDamaged) || !errors.Is(m.Err(), fsm.ErrDamaged) {
			t.Errorf("snapshot: %v; the node: %v", err, m.Err())
		}
		if err := m.View(func(*fsm.View) error { return nil }); !errors.Is(err, fsm.ErrDamaged) {
			t.Errorf("a damaged node answers: %v", err)
		}
		return "found by the snapshot"
	}
	if _, got, err := fsm.SnapshotHash(bytes.NewReader(sink.Bytes())); err != nil || got != want {
		t.Errorf("a snapshot of another state: %v", err)
	}
	return "harmless"
}

// TestDamageToAnyTableByteIsDetected checks that damage is found before badger can panic on it.
// Either the state is set aside or its rows are unchanged, since a compressed block may have
// two equivalent encodings.
func TestDamageToAnyTableByteIsDetected(t *testing.T) {
	src, want, _ := worn(t)
	name := slices.MinFunc(tables(t, src), func(a, b string) int { return cmp.Compare(size(a), size(b)) })
	whole, err := os.ReadFile(name)
	if err != nil {
		t.Fatal(err)
	}
	for at := 0; at < len(whole); at += tries(11, 1) {
		b := bytes.Clone(whole)
		b[at] ^= 4
		if err := os.WriteFile(name, b, 0o600); err != nil {
			t.Fatal(err)
		}
		if err := fsm.VerifyTables(filepath.Dir(name)); errors.Is(err, fsm.ErrDamaged) {
			continue
		}
		dir := t.TempDir()
		if err := os.CopyFS(dir, os.DirFS(src)); err != nil {
			t.Fatal(err)
		}
		if m := open(t, dir); m.Damage() != nil || m.hash() != want {
			t.Errorf("byte %d of %d is overlooked", at, len(whole))
		}
	}
	if err := os.WriteFile(name, whole[:len(whole)-1], 0o600); err != nil {
		t.Fatal(err)
	}
	if m := open(t, src); m.Damage() == nil {
		t.Error("a cut table was opened")
	}
}

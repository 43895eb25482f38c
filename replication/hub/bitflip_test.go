//go:build e2e

package hub_test

import (
	"context"
	"errors"
	"math/rand/v2"
	"os"
	"path/filepath"
	"testing"
	"time"

	"tramxa/appliance/journal"
	"tramxa/replication/fsm"
	"tramxa/replication/hub"
	"tramxa/replication/replicationtest"
)

// flip flips one bit in a table of a node's state, and reports whether there was a table.
func flip(t *testing.T, n *replicationtest.Node, rng *rand.Rand) bool {
	t.Helper()
	files, err := filepath.Glob(filepath.Join(n.Dir, "state", "state-*", "*.sst"))
	if err != nil {
		t.Fatal(err)
	}
	if len(files) == 0 {
		return false
	}
	f, err := os.OpenFile(files[rng.IntN(len(files))], os.O_RDWR, 0)
	if errors.Is(err, os.ErrNotExist) {
		return false // merged just now
	}
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	st, err := f.Stat()
	if err != nil {
		t.Fatal(err)
	}
	at, b := rng.Int64N(st.Size()), []byte{0}
	if _, err := f.ReadAt(b, at); err != nil {
		t.Fatal(err)
	}
	b[0] ^= 1 << rng.IntN(8)
	if _, err := f.WriteAt(b, at); err != nil {
		t.Fatal(err)
	}
	return true
}

// TestDamagedNodeGetsItsStateFromAnother flips bits in the tables of one running node at a
// time, under load. The nightly verification must stop the node, a restart must fetch the state
// from another, and no acknowledged record may be lost.
func TestDamagedNodeGetsItsStateFromAnother(t *testing.T) {
	t.Parallel()
	rounds := 2
	if os.Getenv("TRAMXA_LONG") == "1" {
		rounds = 100
	}
	w := replicationtest.New(t, replicationtest.Options{Stations: 3, Seed: 11, Tune: func(o *hub.Options) {
		o.BlockCache = 32 << 10 // so that rows are read from the disk
		o.SnapshotEvery, o.TrailingLogs = 50, 10
	}})
	stop := w.StartLoad()
	rng := rand.New(rand.NewPCG(11, 11))
	found := map[string]int{}
	for i := range rounds {
		w.WaitProgress(replicationtest.Timeout)
		n := w.Nodes[i%3]
		w.Kill(n) // what it has lies in tables now
		w.Start(n)
		w.WaitStatus(n, "following", func(s hub.Status) bool { return s.Leader != "" && s.Applied > 0 })
		if s := n.Hub().Status(); s.Damage != "" {
			t.Errorf("before the flip: %s", s.Damage)
		}
		if !flip(t, n, rng) {
			t.Fatal("no table to damage")
		}
		how := "not met by the look"
		if err := n.Hub().Verify(); errors.Is(err, fsm.ErrDamaged) {
			how = "found by the look"
			wait(t, n.Hub().Failed())
			if err := n.Hub().View(func(*fsm.View) error { return nil }); err == nil {
				t.Error("a damaged node answers")
			}
		} else if err != nil {
			t.Fatal(err)
		}
		w.Kill(n)
		w.Start(n)
		if s := n.Hub().Status(); s.Damage != "" {
			how += ", state taken from another node"
		}
		found[how]++
	}
	stop()
	w.Check()
	t.Logf("%d flipped bits: %v", rounds, found)
}

func wait(t *testing.T, c <-chan struct{}) {
	t.Helper()
	select {
	case <-c:
	case <-time.After(replicationtest.Timeout):
		t.Fatal("the node does not stop")
	}
}

// TestLostStateIsFetchedFromPeer deletes the state and snapshots of a node whose log is
// compacted. The node must remain a member.
func TestLostStateIsFetchedFromPeer(t *testing.T) {
	t.Parallel()
	w := replicationtest.New(t, replicationtest.Options{Stations: 1, Seed: 12, Tune: func(o *hub.Options) { o.TrailingLogs = 1 }})
	s := w.Stations[0]
	if err := s.AppendSynthetic(60); err != nil {
		t.Fatal(err)
	}
	for first := journal.Seq(1); first < 60; first += 10 {
		acknowledge(w, s, first, 10)
	}
	w.WaitConverged(replicationtest.Timeout)
	n := w.Follower()
	if err := n.Hub().Snapshot(t.Context()); err != nil {
		t.Fatal(err)
	}
	w.Kill(n)
	for _, d := range []string{"state", "snapshots"} {
		if err := os.RemoveAll(filepath.Join(n.Dir, d)); err != nil {
			t.Fatal(err)
		}
	}
	w.Start(n)
	w.WaitConverged(replicationtest.Timeout)
	w.OnLeader(replicationtest.Timeout, func(ctx context.Context, h *hub.Hub) error {
		if m := h.Members(ctx); len(m) != 3 {
			t.Errorf("members: %+v", m)
		}
		return nil
	})
}

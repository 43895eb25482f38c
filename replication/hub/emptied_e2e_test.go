//go:build e2e

package hub_test

import (
	"context"
	"errors"
	"testing"

	"tramxa/appliance/journal"
	"tramxa/replication/fsm"
	"tramxa/replication/hub"
	"tramxa/replication/replicationtest"
)

// wantRecords checks the number of records that the hub has of station 1.
func wantRecords(w *replicationtest.Cluster, want journal.Seq) {
	w.T.Helper()
	w.OnLeader(replicationtest.Timeout, func(_ context.Context, h *hub.Hub) error {
		var st fsm.StationRow
		err := h.View(func(v *fsm.View) (err error) { st, _, err = v.Station(1); return err })
		if err == nil && st.Lane[0].Seq != want {
			w.T.Fatalf("the hub holds %d records, %d were acknowledged", st.Lane[0].Seq, want)
		}
		return err
	})
}

// apart returns the leader and the two others.
func apart(w *replicationtest.Cluster) (leader, a, b *replicationtest.Node) {
	w.T.Helper()
	w.OnLeader(replicationtest.Timeout, func(_ context.Context, h *hub.Hub) error {
		var others []*replicationtest.Node
		for _, n := range w.Nodes {
			if n.Hub() == h {
				leader = n
			} else {
				others = append(others, n)
			}
		}
		a, b = others[0], others[1]
		return nil
	})
	return leader, a, b
}

// TestEmptiedDiskDoesNotVote has two nodes acknowledge records while the third is off. One of
// the two is then wiped and started with the third. They must not form a majority, which would
// lack those records.
func TestEmptiedDiskDoesNotVote(t *testing.T) {
	t.Parallel()
	w := replicationtest.New(t, replicationtest.Options{Stations: 1, Seed: 3})
	s := w.Stations[0]
	if err := s.AppendSynthetic(60); err != nil {
		t.Fatal(err)
	}
	acknowledge(w, s, 1, 20)
	leader, emptied, off := apart(w)
	w.Kill(off)
	acknowledge(w, s, 21, 20)
	w.Kill(leader)
	w.Kill(emptied)
	w.WipeDisk(emptied)
	w.Start(emptied)
	w.Start(off)
	w.WaitStatus(emptied, "waiting", func(s hub.Status) bool { return s.Waits != "" })
	if n := w.Leader(); n != nil {
		t.Fatalf("%s leads", n.ID)
	}
	w.Start(leader)
	wantRecords(w, 40)
	w.WaitStatus(emptied, "refused", refused)
	acknowledge(w, s, 41, 20) // two of three serve
}

// TestLostNodeIsReplaced replaces a wiped node while the hub serves, and then stops another
// node. No record may be lost.
func TestLostNodeIsReplaced(t *testing.T) {
	t.Parallel()
	w := replicationtest.New(t, replicationtest.Options{Stations: 1, Seed: 5})
	s := w.Stations[0]
	if err := s.AppendSynthetic(80); err != nil {
		t.Fatal(err)
	}
	acknowledge(w, s, 1, 20)
	_, lost, stays := apart(w)
	w.Kill(lost)
	w.WipeDisk(lost)
	w.Start(lost)
	w.WaitStatus(lost, "refused", refused)

	fresh := w.NewNode()
	change := func(want error, do func(context.Context, *hub.Hub) error) {
		t.Helper()
		w.OnLeader(replicationtest.Timeout, func(ctx context.Context, h *hub.Hub) error {
			err := do(ctx, h)
			if want != nil && errors.Is(err, want) {
				return nil
			}
			if want != nil && err == nil {
				t.Fatalf("not refused: %v", want)
			}
			return err
		})
	}
	replace := func(ctx context.Context, h *hub.Hub) error { return h.ReplaceMember(ctx, lost.ID, fresh.Peer()) }
	change(hub.ErrRefused, replace) // it does not run yet
	change(hub.ErrRefused, func(ctx context.Context, h *hub.Hub) error { return h.ReplaceMember(ctx, lost.ID, lost.Peer()) })
	change(hub.ErrMajority, func(ctx context.Context, h *hub.Hub) error { return h.RemoveMember(ctx, other(w, h, lost).ID) })
	w.Start(fresh)
	change(nil, replace)
	change(nil, replace) // twice does no harm
	acknowledge(w, s, 21, 20)

	w.Kill(lost)
	w.Forget(lost)
	w.Kill(stays)
	acknowledge(w, s, 41, 20) // with the new one
	w.Start(stays)
	wantRecords(w, 60)
	w.WaitConverged(replicationtest.Timeout)
	for _, n := range w.Nodes {
		w.WaitStatus(n, "one of three", func(hub.Status) bool { return len(n.Hub().Members(t.Context())) == 3 })
	}
	w.Kill(fresh) // and it finds the others again
	w.Start(fresh)
	w.WaitConverged(replicationtest.Timeout)
}

// other returns a node that is neither the leader nor lost.
func other(w *replicationtest.Cluster, leader *hub.Hub, lost *replicationtest.Node) *replicationtest.Node {
	for _, n := range w.Nodes[:3] {
		if n != lost && n.Hub() != leader {
			return n
		}
	}
	return nil
}

//go:build e2e

package hub_test

import (
	"context"
	"testing"

	"tramxa/replication/fsm"
	"tramxa/replication/hub"
	"tramxa/replication/replicationtest"
)

// TestLaggingNodeInstallsSnapshot covers a node that was down while the others compacted their
// logs, and one that restores a damaged state from its own snapshot.
func TestLaggingNodeInstallsSnapshot(t *testing.T) {
	t.Parallel()
	w := replicationtest.New(t, replicationtest.Options{Stations: 2, Seed: 4, Tune: func(o *hub.Options) { o.TrailingLogs, o.LogSegment = 2, 4<<10 }})
	away := w.Follower()
	w.Kill(away)
	for _, s := range w.Stations {
		if err := s.AppendSynthetic(200); err != nil {
			t.Fatal(err)
		}
		send(t, w, s)
	}
	w.OnLeader(replicationtest.Timeout, func(ctx context.Context, h *hub.Hub) error {
		return h.AddUnits(ctx, []fsm.UnitRow{{Code: "23764", Name: "Xã Mẫu"}})
	})
	for _, n := range w.Nodes {
		if h := n.Hub(); h != nil {
			if err := h.Snapshot(t.Context()); err != nil {
				t.Fatal(err)
			}
		}
	}
	w.Check()
	if st := away.Hub().Status(); st.LogFirst < 3 {
		t.Fatalf("the node got the log, not the state: %+v", st)
	}
	w.Kill(away)
	damage(t, away.Dir)
	w.Heal()
	if st := away.Hub().Status(); st.Damage == "" {
		t.Fatalf("the damage was not noticed: %+v", st)
	}
	w.Check()
}

package hub_test

import (
	"context"
	"fmt"
	"strings"
	"testing"

	"tramxa/appliance/journal"
	"tramxa/replication/hub"
	"tramxa/replication/link"
	"tramxa/replication/replicationtest"
)

// acknowledge submits records of a station until the hub acknowledges them.
func acknowledge(w *replicationtest.Cluster, s *replicationtest.Station, first journal.Seq, n int) {
	w.T.Helper()
	w.OnLeader(replicationtest.Timeout, func(ctx context.Context, h *hub.Hub) error {
		b, _, err := s.Batch(journal.LaneRegister, first, n)
		if err != nil {
			return err
		}
		v, err := h.Submit(ctx, b)
		if err == nil && v.Kind != link.ResultAccepted && v.Kind != link.ResultDuplicate {
			err = fmt.Errorf("verdict %v", v.Kind)
		}
		return err
	})
}

func refused(s hub.Status) bool { return strings.Contains(s.Waits, "member replace") }

// TestTwoEmptiedDisksDoNotBootstrap checks that two wiped nodes, although a majority, do not
// start a new hub without the third.
func TestTwoEmptiedDisksDoNotBootstrap(t *testing.T) {
	t.Parallel()
	w := replicationtest.New(t, replicationtest.Options{Stations: 1, Seed: 4})
	if err := w.Stations[0].AppendSynthetic(20); err != nil {
		t.Fatal(err)
	}
	acknowledge(w, w.Stations[0], 1, 20)
	w.WaitConverged(replicationtest.Timeout)
	for _, n := range w.Nodes {
		w.Kill(n)
	}
	a, b, c := w.Nodes[0], w.Nodes[1], w.Nodes[2]
	w.WipeDisk(a)
	w.WipeDisk(b)
	w.Start(a)
	w.Start(b)
	for _, n := range []*replicationtest.Node{a, b} {
		w.WaitStatus(n, "waiting for the third", func(s hub.Status) bool { return strings.Contains(s.Waits, c.ID) })
	}
	w.Start(c)
	for _, n := range []*replicationtest.Node{a, b} { // refused, or told of the other empty disk
		w.WaitStatus(n, "told", func(s hub.Status) bool {
			return refused(s) || strings.Contains(s.Waits, "hub restore") && !strings.Contains(s.Waits, c.ID)
		})
	}
	if n := w.Leader(); n != nil {
		t.Fatalf("%s leads", n.ID)
	}
}

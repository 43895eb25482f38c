//go:build e2e

package hub_test

import (
	"context"
	"errors"
	"fmt"
	"net"
	"testing"
	"time"

	"tramxa/appliance/lib/stall"
	"tramxa/replication/hub"
	"tramxa/replication/replicationtest"
)

func TestRepairAndJoinWaitOnlyForProgress(t *testing.T) {
	t.Parallel()
	const timeout = 4 * time.Second
	meters := make(map[string]*stall.Meter)
	w := replicationtest.New(t, replicationtest.Options{Stations: 1, Tune: func(o *hub.Options) {
		o.Timeouts.Stall, o.Progress = timeout, new(stall.Meter)
		meters[o.Node.ID] = o.Progress
	}})
	repairing, source := w.Nodes[0].Hub(), w.Nodes[1].Peer()
	near, far := net.Pipe()
	defer far.Close()
	go func() {
		for range 20 {
			time.Sleep(timeout / 10)
			meters[source.ID].Step()
		}
		_ = hub.AnnounceSnapshot(far) // the reader reports a failure
	}()
	if err := repairing.AwaitSnapshot(near, source); err != nil {
		t.Errorf("slow repair: got %v, want nil", err)
	}
	if err := repairing.AwaitSnapshot(near, source); !errors.Is(err, stall.ErrStalled) {
		t.Errorf("stalled repair: got %v, want %v", err, stall.ErrStalled)
	}

	silent, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer silent.Close()
	w.OnLeader(replicationtest.Timeout, func(_ context.Context, h *hub.Hub) error {
		if err := h.AddNonvoter(t.Context(), hub.Peer{ID: "n9", Raft: silent.Addr().String()}); !errors.Is(err, stall.ErrStalled) {
			return fmt.Errorf("stalled join: got %w, want %v", err, stall.ErrStalled)
		}
		return nil
	})
}

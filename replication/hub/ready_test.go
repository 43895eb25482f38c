package hub_test

import (
	"context"
	"testing"
	"time"

	"tramxa/replication/hub"
	"tramxa/replication/replicationtest"
)

// "hub status" names a leader as soon as it is elected, so a script's next command can arrive before it is ready.
func TestNewLeaderServesOnceReady(t *testing.T) {
	t.Parallel()
	const slow = 10 * time.Minute // the first leader stays
	w := replicationtest.New(t, replicationtest.Options{Timeouts: hub.Timeouts{Heartbeat: slow, Commit: 10 * time.Millisecond}})
	w.OnLeader(replicationtest.Timeout, func(ctx context.Context, h *hub.Hub) error {
		time.AfterFunc(100*time.Millisecond, h.PretendJustElected())
		if err := h.SyncWithLeader(ctx); err != nil {
			t.Errorf("got %v, want no error", err)
		}
		return nil
	})
}

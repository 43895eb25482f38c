//go:build e2e

package hub_test

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"tramxa/replication/hub"
	"tramxa/replication/replicationtest"
)

// TestDivergedLeaderAnnouncesNoHash marks two healthy nodes, as a diverged leader would. Only the
// third may compare the states, and its comparison must clear both.
func TestDivergedLeaderAnnouncesNoHash(t *testing.T) {
	t.Parallel()
	w := replicationtest.New(t, replicationtest.Options{})
	for _, n := range w.Nodes[:2] {
		w.Kill(n)
		if err := os.WriteFile(filepath.Join(n.Dir, "state", "DIVERGED"), nil, 0o600); err != nil {
			t.Fatal(err)
		}
		w.Start(n)
	}
	w.OnLeader(replicationtest.Timeout, func(ctx context.Context, h *hub.Hub) error {
		if h.Diverged() == nil {
			return errors.Join(errors.New("the unmarked node leads"), h.HandOver())
		}
		if _, _, err := h.CompareStates(ctx); err == nil {
			t.Error("a diverged leader: got a comparison, want an error")
		}
		return nil
	})
	w.WaitConverged(replicationtest.Timeout)
	for _, n := range w.Nodes {
		w.WaitStatus(n, "not diverged", func(s hub.Status) bool { return s.Diverged == "" })
	}
}

func TestNodeOfAnotherHubCountsAsSilent(t *testing.T) {
	t.Parallel()
	w := replicationtest.New(t, replicationtest.Options{})
	w.WaitConverged(replicationtest.Timeout)
	other := w.Nodes[2]
	other.Hub().PretendRestored()
	for _, m := range w.Nodes[0].Hub().Members(t.Context()) {
		if m.ID == other.ID && (!m.Silent || !strings.Contains(m.Problem, "another hub")) || m.ID != other.ID && strings.Contains(m.Problem, "another hub") {
			t.Errorf("%s: got %+v, want only %s silent and of another hub", m.ID, m, other.ID)
		}
	}
}

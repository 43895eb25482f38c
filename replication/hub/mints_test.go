//go:build e2e

package hub_test

import (
	"context"
	"errors"
	"testing"
	"time"

	"tramxa/replication/hub"
	"tramxa/replication/link"
	"tramxa/replication/replicationtest"
)

// TestCopiesGetMintNumbers checks that no mint is granted while one node runs an older version.
// Afterwards each copy gets the same mint from any leader, and a new station gets unused
// numbers.
func TestCopiesGetMintNumbers(t *testing.T) {
	t.Parallel()
	const every = 20 * time.Millisecond
	w := replicationtest.New(t, replicationtest.Options{Stations: 2, Seed: 5, Tune: func(o *hub.Options) { o.RolloutEvery, o.Level = every, 2 }})
	for _, n := range w.Nodes[:2] {
		w.Kill(n)
		n.SetOptions(func(o *hub.Options) { o.Level = 3 })
		w.Start(n)
	}
	ask := func(s *replicationtest.Station, name byte, level uint8) (mint uint32) {
		t.Helper()
		hello := helloOf(s, 1)
		hello.Capabilities = []string{link.MintRequestCapability([16]byte{name})}
		w.OnLeader(replicationtest.Timeout, func(ctx context.Context, h *hub.Hub) error {
			got, err := h.Hello(ctx, hello)
			switch {
			case err != nil:
				return err
			case got.Status != link.StatusWelcome:
				return errors.New(got.Status.String())
			case got.Level() != level:
				return errors.New("not at that level yet")
			}
			mint = got.Mint()
			return nil
		})
		return mint
	}
	a, b := w.Stations[0], w.Stations[1]
	if n := ask(a, 1, 2); n != 0 {
		t.Fatalf("%d is granted while an old program is at work", n)
	}
	w.OnLeader(replicationtest.Timeout, func(ctx context.Context, h *hub.Hub) error {
		if _, err := h.GrantStation(ctx); !errors.Is(err, hub.ErrRefused) {
			return errors.Join(err, errors.New("not refused"))
		}
		return nil
	})

	last := w.Nodes[2]
	w.Kill(last)
	last.SetOptions(func(o *hub.Options) { o.Level = 3 })
	w.Start(last)
	first, second, others := ask(a, 1, 3), ask(a, 2, 3), ask(b, 1, 3)
	if first == 0 || second == 0 || others == 0 || first == second || first == others || second == others {
		t.Fatalf("granted: %d, %d, %d", first, second, others)
	}
	w.Kill(w.Nodes[0])
	if again := ask(a, 1, 3); again != first {
		t.Errorf("%d in place of %d after a change of leader", again, first)
	}
	w.Start(w.Nodes[0])
	seen := map[hub.StationGrant]bool{}
	for range 3 {
		w.OnLeader(replicationtest.Timeout, func(ctx context.Context, h *hub.Hub) error {
			g, err := h.GrantStation(ctx)
			if err != nil {
				return err
			}
			if seen[g] || g.Station == a.Origin.Station || g.Station == b.Origin.Station || g.Mint == a.Origin.Mint || g.Epoch != 1 {
				t.Errorf("%+v is granted", g)
			}
			seen[g] = true
			return nil
		})
	}
	w.WaitConverged(replicationtest.Timeout)
}

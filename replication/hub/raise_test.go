//go:build e2e || race

package hub_test

import (
	"context"
	"errors"
	"testing"
	"time"

	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/replication/fsm"
	"tramxa/replication/hub"
	"tramxa/replication/replicationtest"
)

// TestFoldVersionRisesWhenAllNodesSupportIt checks that births stay pending and stations get
// level 1 while one node is unconfirmed or down. It changes global state, so it must not run in
// parallel.
func TestFoldVersionRisesWhenAllNodesSupportIt(t *testing.T) {
	t.Cleanup(register.SetLevelsForTest(2, func(k population.Kind) uint8 { // undone after the nodes have ended
		if k == population.KindBirth {
			return 2
		}
		return 1
	}))
	const every = 20 * time.Millisecond
	w := replicationtest.New(t, replicationtest.Options{Stations: 1, Seed: 4, Tune: func(o *hub.Options) { o.RolloutEvery, o.Level = every, 1 }})
	for _, n := range w.Nodes[:2] {
		w.Kill(n)
		n.SetOptions(func(o *hub.Options) { o.Level = 2 })
		w.Start(n)
	}
	s := w.Stations[0]
	if err := s.AppendSynthetic(80); err != nil {
		t.Fatal(err)
	}
	send(t, w, s)
	stands := func(level uint8, waits bool) {
		t.Helper()
		w.OnLeader(replicationtest.Timeout, func(ctx context.Context, h *hub.Hub) error {
			welcome, err := h.Hello(ctx, helloOf(s, 1))
			if err != nil || welcome.Level() != level {
				return errors.Join(err, errors.New("the hub does not fold the level"))
			}
			return h.View(func(v *fsm.View) error {
				births := 0
				r := v.Register(s.Origin.Station)
				err := r.EachUnfolded(func(seq uint64, why register.SkipReason) bool {
					if m, _ := r.Meta(seq); m.Envelope.Kind == uint16(population.KindBirth) && why.Pending() {
						births++
					}
					return true
				})
				if waits != (births > 0) {
					t.Errorf("%d births wait at level %d", births, level)
				}
				return errors.Join(err, r.Err())
			})
		})
	}
	time.Sleep(10 * every)
	stands(1, true)
	w.WaitConverged(replicationtest.Timeout)

	last := w.Nodes[2]
	w.Kill(last)
	time.Sleep(10 * every)
	stands(1, true)
	last.SetOptions(func(o *hub.Options) { o.Level = 2 })
	w.Start(last)
	stands(2, false)
	w.WaitConverged(replicationtest.Timeout)
}

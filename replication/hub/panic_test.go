package hub_test

import (
	"bytes"
	"context"
	"runtime/debug"
	"sync/atomic"
	"testing"

	"tramxa/appliance/lib/runner/runnertest"
	"tramxa/replication/hub"
	"tramxa/replication/replicationtest"
)

func TestStateMachinePanicEndsProcess(t *testing.T) {
	t.Parallel()
	runnertest.WantCrash(t, func() error {
		var armed atomic.Bool
		w := replicationtest.New(t, replicationtest.Options{Stations: 1, Tune: func(o *hub.Options) {
			o.Brake(func() {
				if armed.Load() && bytes.Contains(debug.Stack(), []byte("ApplyBatch")) {
					panic(runnertest.Bug)
				}
			})
		}})
		armed.Store(true)
		w.OnLeader(replicationtest.Timeout, func(ctx context.Context, h *hub.Hub) error {
			_, err := h.Hello(ctx, helloOf(w.Stations[0], 1)) // the first hello commits the installation
			return err
		})
		return nil
	})
}

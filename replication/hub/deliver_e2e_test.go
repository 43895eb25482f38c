//go:build e2e

package hub_test

import (
	"context"
	"net"
	"sync/atomic"
	"testing"

	"tramxa/replication/hub"
	"tramxa/replication/replicationtest"
)

// lossyConn loses what it reads while lose reports true.
type lossyConn struct {
	net.Conn
	lose func() bool
}

func (c lossyConn) Read(b []byte) (int, error) {
	n, err := c.Conn.Read(b)
	if c.lose() {
		return 0, net.ErrClosed
	}
	return n, err
}

// TestFollowerRejoinsAfterLostResponse sends a follower a snapshot and loses its response to the
// next entry, so that the leader sends that entry again.
func TestFollowerRejoinsAfterLostResponse(t *testing.T) {
	t.Parallel()
	var follower atomic.Pointer[hub.Hub]
	var address atomic.Pointer[string]
	stored := func() bool { h := follower.Load(); return h != nil && h.Status().LogFirst > 1 }
	w := replicationtest.New(t, replicationtest.Options{Stations: 1, Tune: func(o *hub.Options) {
		dial := o.Dial
		o.TrailingLogs, o.LogSegment = 1, 256 // only whole segments are dropped
		o.Dial = func(ctx context.Context, addr string) (net.Conn, error) {
			c, err := dial(ctx, addr)
			if a := address.Load(); err != nil || a == nil || *a != addr || stored() {
				return c, err
			}
			return lossyConn{c, stored}, nil
		}
	}})
	s, away := w.Stations[0], w.Follower()
	if err := s.AppendSynthetic(40); err != nil {
		t.Fatal(err)
	}
	w.Kill(away)
	address.Store(new(away.Peer().Raft))
	acknowledge(w, s, 1, 10)
	acknowledge(w, s, 11, 10)
	acknowledge(w, s, 21, 10)
	var applied uint64
	w.OnLeader(replicationtest.Timeout, func(_ context.Context, h *hub.Hub) error { applied = h.Status().Applied; return nil })
	for _, n := range w.Nodes {
		if n != away {
			w.WaitStatus(n, "up to date", func(s hub.Status) bool { return s.Applied >= applied })
			if err := n.Hub().Snapshot(t.Context()); err != nil {
				t.Fatal(err)
			}
		}
	}
	w.Start(away)
	follower.Store(away.Hub())
	w.WaitStatus(away, "restored", func(s hub.Status) bool { return s.Applied >= applied })
	acknowledge(w, s, 31, 10)
	w.WaitConverged(replicationtest.Timeout)
	if got := away.Hub().Status().LogFirst; got <= 1 {
		t.Errorf("the follower's log begins at entry %d, want it to begin after a snapshot", got)
	}
}

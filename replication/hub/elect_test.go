package hub

import (
	"context"
	"net"
	"path/filepath"
	"testing"
	"time"

	"tramxa/replication/identity"
)

// TestSingleNodeLeadsAtOnce starts a new node and restarts it. Its heartbeat
// timeout is an hour, so it leads only if it does not wait for that.
func TestSingleNodeLeadsAtOnce(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	ca, err := identity.CreateCA(filepath.Join(dir, "ca.key"))
	if err != nil {
		t.Fatal(err)
	}
	node, err := ca.CreateNode(dir, "n1", time.Now())
	if err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithTimeout(t.Context(), 2*time.Minute)
	defer cancel()
	for _, start := range []string{"first start", "restart"} {
		l, err := net.Listen("tcp", "127.0.0.1:0")
		if err != nil {
			t.Fatal(err)
		}
		h, err := Open(Options{Dir: dir, Node: node, Listener: l, Peers: []Peer{{ID: "n1", Raft: "127.0.0.1:1"}}, Bootstrap: true,
			Timeouts: Timeouts{Heartbeat: time.Hour}, LogSegment: 1 << 20, Reserve: 64 << 20, Ballast: 1 << 20, WatchDisk: -1})
		if err != nil {
			t.Fatal(err)
		}
		for !h.IsLeader() && ctx.Err() == nil {
			time.Sleep(5 * time.Millisecond)
		}
		if !h.IsLeader() {
			t.Errorf("%s: the node does not lead", start)
		}
		if err := h.Close(); err != nil {
			t.Fatal(err)
		}
	}
}

// TestDefaultTimeoutsCoverAPause checks the timeouts that servers run with. A node
// pauses for up to two seconds while its database writes tables.
func TestDefaultTimeoutsCoverAPause(t *testing.T) {
	o, err := Options{Dir: t.TempDir(), Node: &identity.Node{ID: "n1"}, Peers: []Peer{{ID: "n1", Raft: "127.0.0.1:1"}}}.withDefaults()
	if err != nil {
		t.Fatal(err)
	}
	c := o.raftConfig()
	if shortest := min(c.HeartbeatTimeout, c.ElectionTimeout, c.LeaderLeaseTimeout); shortest < 4*time.Second {
		t.Errorf("the shortest timeout is %v, want at least 4s", shortest)
	}
}

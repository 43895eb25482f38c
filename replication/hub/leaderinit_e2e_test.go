//go:build e2e

package hub

import (
	"context"
	"errors"
	"net"
	"path/filepath"
	"testing"
	"time"

	"tramxa/replication/fsm"
	"tramxa/replication/identity"
)

// TestLeaderInitIsRetried makes initLeader fail, as on a slow disk. The second attempt
// initializes the hub but reports an error, and the third must not initialize it again.
func TestLeaderInitIsRetried(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	ca, err := identity.CreateCA(filepath.Join(dir, "ca.key"))
	if err != nil {
		t.Fatal(err)
	}
	node, err := ca.CreateNode(dir, "node-1", time.Now())
	if err != nil {
		t.Fatal(err)
	}
	ln, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	h, err := prepare(Options{Dir: dir, Node: node, Listener: ln, Peers: []Peer{{ID: "node-1", Raft: "127.0.0.1:1"}}, Bootstrap: true,
		Timeouts:   Timeouts{Heartbeat: 100 * time.Millisecond, Commit: 5 * time.Millisecond},
		BlockCache: 4 << 20, IndexCache: 4 << 20, ValueLogFile: 32 << 20, LogSegment: 256 << 10})
	if err != nil {
		t.Fatal(err)
	}
	tries := 0 // of lead alone, until it has ended
	var founded [8]byte
	h.start(func() error {
		if h.IsLeader() {
			t.Error("leads before it took office")
		}
		tries++
		switch tries {
		case 1:
			return errSlow
		case 2:
			return errors.Join(h.initCluster(), incarnation(h, &founded), errSlow)
		}
		return h.initLeader()
	})
	ctx, cancel := context.WithTimeout(t.Context(), 2*time.Minute)
	defer cancel()
	_, err = h.WaitLeader(ctx)
	var now [8]byte
	err = errors.Join(err, incarnation(h, &now), h.Close())
	if err != nil {
		t.Fatal(err)
	}
	if tries < 3 || founded == [8]byte{} || now != founded {
		t.Errorf("%d tries; founded as %x and then as %x", tries, founded, now)
	}
}

func incarnation(h *Hub, to *[8]byte) error {
	return h.View(func(v *fsm.View) (err error) {
		*to, err = v.Incarnation()
		return err
	})
}

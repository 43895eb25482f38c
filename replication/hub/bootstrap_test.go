package hub

import (
	"context"
	"errors"
	"net"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/hashicorp/go-hclog"

	"tramxa/replication/identity"
)

// TestInterruptedBootstrapResumes starts from what a kill in raft.BootstrapCluster leaves: a term and no log.
func TestInterruptedBootstrapResumes(t *testing.T) {
	t.Parallel()
	check := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	dir := t.TempDir()
	ca, err := identity.CreateCA(filepath.Join(dir, "ca.key"))
	check(err)
	node, err := ca.CreateNode(dir, "n1", time.Now())
	check(err)
	_, err = openSeenNodes(dir, true, nil)
	check(errors.Join(err, os.Mkdir(filepath.Join(dir, "raft"), 0o700)))
	logs, err := openLog(filepath.Join(dir, "raft"), 1<<20, hclog.NewNullLogger())
	check(err)
	check(errors.Join(logs.SetUint64([]byte("CurrentTerm"), 1), logs.Close()))

	l, err := net.Listen("tcp", "127.0.0.1:0")
	check(err)
	h, err := Open(Options{Dir: dir, Node: node, Listener: l, Peers: []Peer{{ID: "n1", Raft: "127.0.0.1:1"}}, Bootstrap: true,
		Timeouts: Timeouts{Heartbeat: time.Hour}, LogSegment: 1 << 20, Reserve: 64 << 20, Ballast: 1 << 20, WatchDisk: -1})
	check(err)
	defer h.Close()
	ctx, cancel := context.WithTimeout(t.Context(), 2*time.Minute)
	defer cancel()
	if _, err := h.WaitLeader(ctx); err != nil {
		t.Errorf("got %v, want the node to lead", err)
	}
}

package replicationtest

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"tramxa/replication/hub"
)

// WipeDisk deletes the data of a stopped node, but not its name and certificate.
func (w *Cluster) WipeDisk(n *Node) {
	w.T.Helper()
	list, err := os.ReadDir(n.Dir)
	if err != nil {
		w.T.Fatal(err)
	}
	for _, e := range list {
		if !strings.HasPrefix(e.Name(), "node.") && e.Name() != "hub.pin" {
			if err := os.RemoveAll(filepath.Join(n.Dir, e.Name())); err != nil {
				w.T.Fatal(err)
			}
		}
	}
}

// Start starts a stopped node.
func (w *Cluster) Start(n *Node) {
	w.T.Helper()
	n.start(w.T)
}

// SetOptions modifies the options of a stopped node, to simulate another version or configuration.
func (n *Node) SetOptions(tune func(*hub.Options)) { tune(&n.o) }

// NewNode creates a node that is configured with the existing peers but is neither started nor
// a member.
func (w *Cluster) NewNode() *Node {
	w.T.Helper()
	number := 0
	for _, n := range w.Nodes {
		var i int
		if _, err := fmt.Sscanf(n.ID, "node-%d", &i); err != nil {
			w.T.Fatal(err)
		}
		number = max(number, i)
	}
	n := w.newNodes(number+1, []string{"", "", ""})[0]
	self := hub.Peer{ID: n.ID, Raft: n.o.Bind, Link: n.ID + ".example:443"}
	n.o.Peers = append([]hub.Peer{self}, w.Peers()...)
	w.Nodes = append(w.Nodes, n)
	return n
}

// WaitStatus waits until the node's status satisfies the predicate, which want describes for a failure.
func (w *Cluster) WaitStatus(n *Node, want string, is func(hub.Status) bool) {
	w.T.Helper()
	ctx, cancel := context.WithTimeout(w.T.Context(), Timeout)
	defer cancel()
	for s := n.Hub().Status(); !is(s); s = n.Hub().Status() {
		if ctx.Err() != nil {
			w.T.Fatalf("%s is not %s: %+v", n.ID, want, s)
		}
		time.Sleep(20 * time.Millisecond)
	}
}

// Peer returns the node's ID and addresses.
func (n *Node) Peer() hub.Peer {
	for _, p := range n.o.Peers {
		if p.ID == n.ID {
			return p
		}
	}
	return hub.Peer{}
}

// LinkAddress returns the address of the node's link port.
func (n *Node) LinkAddress() string { return n.link }

// Forget removes a node from w.Nodes, so that later checks skip it.
func (w *Cluster) Forget(n *Node) {
	w.Nodes = slices.DeleteFunc(w.Nodes, func(o *Node) bool { return o == n })
}

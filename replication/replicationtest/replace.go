package replicationtest

import (
	"context"
	"fmt"
	"time"

	"tramxa/appliance/journal"
	"tramxa/replication/hub"
	"tramxa/replication/identity"
)

// Pin returns the public key of the hub's CA.
func (w *Cluster) Pin() identity.Pin { return w.ca.Pin() }

// Sign signs text with the hub's CA.
func (w *Cluster) Sign(text []byte) []byte { return w.ca.Sign(text) }

// Peers returns the configured nodes of the hub.
func (w *Cluster) Peers() []hub.Peer { return w.Nodes[0].o.Peers }

// ReplaceAll kills all nodes permanently and starts three new ones, with new names, directories and
// raft addresses but the same CA and link addresses. It first calls plant to fill each node's
// directory.
func (w *Cluster) ReplaceAll(plant func(dir string, peers []hub.Peer) error) {
	w.T.Helper()
	for _, n := range w.Nodes {
		n.kill(w.T)
	}
	var links []string
	for _, p := range w.Peers() {
		links = append(links, p.Link)
	}
	var last int
	if _, err := fmt.Sscanf(w.Nodes[2].ID, "node-%d", &last); err != nil {
		w.T.Fatal(err)
	}
	nodes := w.newNodes(last+1, links)
	for _, n := range nodes {
		if err := plant(n.Dir, n.o.Peers); err != nil {
			w.T.Fatalf("%s: %v", n.ID, err)
		}
	}
	w.Nodes = nodes
	for _, n := range nodes {
		n.start(w.T)
	}
}

// WaitConverged waits until every node has caught up with the leader, and fails the test if
// their state hashes differ.
func (w *Cluster) WaitConverged(within time.Duration) {
	w.T.Helper()
	var index uint64
	var want journal.Hash
	w.OnLeader(within, func(ctx context.Context, h *hub.Hub) (err error) {
		index, want, err = h.CompareStates(ctx)
		return err
	})
	ctx, cancel := context.WithTimeout(w.T.Context(), within)
	defer cancel()
	for _, n := range w.Nodes {
		got, err := n.Hub().MarkedHash(ctx, index)
		if err != nil || got != want {
			w.T.Errorf("%s: state hash %x, want %x (%v)", n.ID, got[:4], want[:4], err)
		}
	}
}

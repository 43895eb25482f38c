package replicationtest

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"net"
	"os"
	"path/filepath"
	"sync"
	"testing"
	"time"

	"tramxa/appliance/journal"
	_ "tramxa/appliance/synthetic/testenv" // speeds up the importing tests
	"tramxa/replication/hub"
	"tramxa/replication/identity"
	"tramxa/replication/link"
)

// Cluster is a test hub of three nodes, with its stations.
type Cluster struct {
	T        testing.TB
	Nodes    []*Node
	Stations []*Station
	Oracle   *Oracle

	net   *network
	rng   *rand.Rand
	ca    *identity.CA
	fault struct{ killed, cut *Node } // the node affected by the last InjectFault; both nil if it killed all
	dir   string
	o     Options
}

// Node is a hub node with its directory. It may be running or stopped.
type Node struct {
	ID  string
	Dir string

	o      hub.Options
	mu     sync.RWMutex
	h      *hub.Hub
	link   string // address of the link port; "": none
	server *linkServer
	tune   func(*hub.Hub, *identity.Node, *link.HubOptions)
}

// Options configure a Cluster.
type Options struct {
	Stations int
	Seed     uint64
	Timeouts hub.Timeouts // zero: 1 s each
	Tune     func(*hub.Options)
	Links    bool // the nodes have link ports
	// TuneLink, if not nil, adds to the options of a link port each time its node starts.
	TuneLink func(*hub.Hub, *identity.Node, *link.HubOptions)
}

// New starts a hub, waits for a leader and registers the stations. The hub stops when the test ends.
func New(t testing.TB, o Options) *Cluster {
	t.Helper()
	if o.Timeouts == (hub.Timeouts{}) {
		// Use the longest lease that raft allows, as in production. It is the worst case for
		// safety: a partitioned leader continues as long as possible while the others elect a
		// new one.
		o.Timeouts = hub.Timeouts{Heartbeat: time.Second, Election: time.Second, Lease: time.Second, Commit: 10 * time.Millisecond}
	}
	w := &Cluster{T: t, net: newNetwork(), rng: rand.New(rand.NewPCG(o.Seed, 77)), Oracle: newOracle()}
	w.setup(o)
	for _, n := range w.Nodes {
		n.start(t)
	}
	t.Cleanup(func() {
		for _, n := range w.Nodes {
			n.kill(t)
		}
	})
	w.electFirst()
	for i := range o.Stations {
		s := NewStation(journal.Station(i+1), o.Seed)
		w.Stations = append(w.Stations, s)
		w.OnLeader(Timeout, func(ctx context.Context, h *hub.Hub) error {
			return h.RegisterStation(ctx, s.Registration(), fmt.Sprintf("Trạm %d", i+1))
		})
	}
	return w
}

func (w *Cluster) setup(o Options) {
	w.T.Helper()
	var err error
	w.dir, w.o = w.T.TempDir(), o
	if w.ca, err = identity.CreateCA(filepath.Join(w.dir, "ca.key")); err != nil {
		w.T.Fatal(err)
	}
	var links []string
	for range 3 {
		if o.Links {
			links = append(links, freeAddr(w.T, ownHost()))
		}
	}
	w.Nodes = w.newNodes(1, links)
}

// newNodes creates certificates, directories and raft addresses for three nodes, numbered from number.
func (w *Cluster) newNodes(number int, links []string) (nodes []*Node) {
	w.T.Helper()
	o := w.o
	var peers []hub.Peer
	var listeners []net.Listener
	for i := range 3 {
		l, err := listen(ownHost())
		if err != nil {
			w.T.Fatal(err)
		}
		listeners = append(listeners, l)
		id := fmt.Sprintf("node-%d", number+i)
		p := hub.Peer{ID: id, Raft: l.Addr().String(), Link: id + ".example:443"}
		if o.Links {
			p.Link = links[i]
		}
		peers = append(peers, p)
		w.net.name(l.Addr().String(), id)
	}
	for i, p := range peers {
		n := &Node{ID: p.ID, Dir: filepath.Join(w.dir, p.ID)}
		if err := os.MkdirAll(n.Dir, 0o700); err != nil {
			w.T.Fatal(err)
		}
		cert, err := w.ca.CreateNode(n.Dir, p.ID, time.Now())
		if err != nil {
			w.T.Fatal(err)
		}
		n.o = hub.Options{Dir: n.Dir, Node: cert, Bind: p.Raft, Listener: listeners[i], Peers: peers, Bootstrap: true, Timeouts: o.Timeouts,
			BlockCache: 4 << 20, IndexCache: 4 << 20, ValueLogFile: 32 << 20, LogSegment: 4 << 20,
			Dial: w.net.dialer(p.ID), ContactEvery: time.Second,
			OpenBundle: OpenBundle, PartsSyncEvery: 100 * time.Millisecond, PartsReserve: 1 << 20}
		if os.Getenv("TRAMXA_VERBOSE") == "1" {
			n.o.Log = slog.New(slog.NewTextHandler(os.Stderr, nil)).With("node", p.ID)
		}
		if o.Links {
			n.link, n.tune = p.Link, o.TuneLink
		}
		if o.Tune != nil {
			o.Tune(&n.o)
		}
		nodes = append(nodes, n)
	}
	return nodes
}

func (n *Node) start(t testing.TB) {
	t.Helper()
	h, err := hub.Open(n.o)
	if err != nil {
		t.Fatalf("%s: %v", n.ID, err)
	}
	n.o.Listener = nil // the next start listens on the same address again
	n.mu.Lock()
	defer n.mu.Unlock()
	n.h = h
	if n.link != "" {
		n.server = n.startLinkServer(t, h)
	}
}

// Kill stops a node without transferring leadership. Heal restarts it.
func (w *Cluster) Kill(n *Node) {
	w.T.Helper()
	n.kill(w.T)
}

func (n *Node) kill(t testing.TB) {
	t.Helper()
	n.mu.Lock()
	h, d := n.h, n.server
	n.h, n.server = nil, nil
	n.mu.Unlock()
	if h == nil {
		return
	}
	d.close()
	if err := h.Kill(); err != nil {
		t.Errorf("%s: %v", n.ID, err)
	}
}

// Hub returns the node's hub, or nil while it is stopped.
func (n *Node) Hub() *hub.Hub {
	n.mu.RLock()
	defer n.mu.RUnlock()
	return n.h
}

// Leader returns the leader, or nil if there is none.
func (w *Cluster) Leader() *Node {
	for _, n := range w.Nodes {
		if h := n.Hub(); h != nil && h.IsLeader() {
			return n
		}
	}
	return nil
}

// Follower waits for a leader and returns another running node.
func (w *Cluster) Follower() *Node {
	w.T.Helper()
	w.OnLeader(Timeout, func(context.Context, *hub.Hub) error { return nil })
	for _, n := range w.Nodes {
		if h := n.Hub(); h != nil && !h.IsLeader() {
			return n
		}
	}
	w.T.Fatal("no follower")
	return nil
}

// OnLeader calls fn with the leader until it succeeds, and fails the test after within. fn must
// return an error if leadership is lost during the call.
func (w *Cluster) OnLeader(within time.Duration, fn func(context.Context, *hub.Hub) error) {
	w.T.Helper()
	ctx, cancel := context.WithTimeout(w.T.Context(), within)
	defer cancel()
	for {
		err := errors.New("no leader")
		if n := w.Leader(); n != nil {
			if h := n.Hub(); h != nil {
				err = fn(ctx, h)
			}
		}
		if err == nil {
			return
		}
		if ctx.Err() != nil {
			w.T.Fatalf("after %v: %v", within, err)
		}
		time.Sleep(20 * time.Millisecond)
	}
}

// Heal removes all partitions and starts all stopped nodes.
func (w *Cluster) Heal() {
	w.T.Helper()
	w.net.heal()
	for _, n := range w.Nodes {
		if n.Hub() == nil {
			n.start(w.T)
		}
	}
}

// InjectFault kills or partitions a random node, or kills all nodes, and returns a description.
// See WaitRecovered.
func (w *Cluster) InjectFault() string {
	w.T.Helper()
	w.fault.killed, w.fault.cut = nil, nil
	victim := w.Nodes[w.rng.IntN(len(w.Nodes))]
	l := w.Leader()
	if l != nil && w.rng.IntN(2) == 0 {
		victim = l
	}
	who := victim.ID
	if victim == l {
		who += ", the leader"
	}
	switch w.rng.IntN(5) {
	case 0, 1:
		w.fault.killed = victim
		victim.kill(w.T)
		return "killed " + who
	case 2, 3:
		w.fault.cut = victim
		w.net.split(map[string]bool{victim.ID: true})
		return "cut off " + who
	default:
		for _, n := range w.Nodes {
			n.kill(w.T)
		}
		return "killed all"
	}
}

// electFirst starts the first election without waiting for a timeout.
func (w *Cluster) electFirst() {
	w.T.Helper()
	ctx, cancel := context.WithTimeout(w.T.Context(), Timeout)
	defer cancel()
	var hubs []*hub.Hub
	for _, n := range w.Nodes {
		hubs = append(hubs, n.Hub())
	}
	if err := hub.StartFirstElection(ctx, hubs...); err != nil {
		w.T.Fatalf("first election: %v", err)
	}
}

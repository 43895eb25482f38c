package hubnode

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"runtime/debug"
	"sync/atomic"
	"time"

	"tramxa/appliance/clock"
	"tramxa/appliance/lib/hint"
	"tramxa/replication/batch"
	"tramxa/replication/hub"
	"tramxa/replication/hubclock"
	"tramxa/replication/identity"
	"tramxa/replication/link"
	"tramxa/replication/province/acmecert"
	"tramxa/replication/province/monitor"
	"tramxa/replication/province/staff"
	"tramxa/replication/province/stations"
	"tramxa/service/node/cliout"
	"tramxa/service/node/config"
)

// Init makes a node's directory: certificate and configuration.
func Init(dir, caFile string, c config.Hub) (identity.Pin, error) {
	ca, err := identity.LoadCA(caFile)
	if errors.Is(err, os.ErrNotExist) {
		ca, err = identity.CreateCA(caFile)
	}
	if err != nil {
		return identity.Pin{}, fmt.Errorf("authority of the hub: %w", err)
	}
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return identity.Pin{}, err
	}
	if err := config.Write(dir, config.File{Hub: &c}); err != nil {
		return identity.Pin{}, err
	}
	if _, err := ca.CreateNode(dir, c.ID, time.Now()); err != nil {
		return identity.Pin{}, fmt.Errorf("certificate of the node: %w", err)
	}
	return ca.Pin(), nil
}

// Node is one running node: raft, the port for stations and the state.
type Node struct {
	*hub.Hub
	Config config.Hub
	Copies *hubCopies
	Volume AtRest // of the data; "": not asked
	work   *work
	clock  *hubclock.Keeper // nil under Tuning.Now
	links  net.Listener
	stop   context.CancelFunc
	served chan error
	pages  *atomic.Pointer[Pages] // nil in it: not served

	ready   *readiness
	acme    *acmecert.Manager
	monitor *monitor.Monitor
	metrics *metricsServer

	accounts func() (*staff.Office, error) // opened for the pages or a verb, whichever is first
}

// BeFit sets the process for a node. Most of what lives in it are the database's tables, up
// to 300 MB; by default as much garbage would lie beside them before it is looked at.
func BeFit() { debug.SetGCPercent(40) }

// Tuning is what the demo sets smaller than a server does.
type Tuning struct {
	Times                   hub.Times
	BlockCache, IndexCache  int64
	LogSegment              int
	WatchDisk, ContactEvery time.Duration
	Now                     func() time.Time // nil: time.Now

	// OpenBundle verifies releases; nil: by the keys in this program.
	OpenBundle hub.Verifier

	// Raft and Links are ports opened already; nil: those of the configuration
	// are opened.
	Raft, Links net.Listener
}

func (t Tuning) openBundle() hub.Verifier {
	if t.OpenBundle != nil {
		return t.OpenBundle
	}
	return OpenBundle
}

// Open starts a node and lets stations in.
func Open(ctx context.Context, dir string, c config.Hub, tune Tuning, log cliout.Logger) (*Node, error) {
	node, err := identity.LoadNode(dir)
	if err != nil {
		return nil, fmt.Errorf("certificate of the node: %w", err)
	}
	peers := make([]hub.Peer, 0, len(c.Peers))
	for _, p := range c.Peers {
		peers = append(peers, hub.Peer{ID: p.ID, Raft: p.Raft, Link: p.Link})
	}
	go batch.Prepare() // a station pays for each second that it waits on the line
	pages := new(atomic.Pointer[Pages])
	var slots hub.Slots
	if s, err := config.Slots(dir); err != nil {
		return nil, err
	} else if s != nil {
		slots = s
	}
	var keeper *hubclock.Keeper
	if tune.Now == nil {
		keeper = hubclock.Open(dir, clock.Options{})
	}
	h, err := hub.Open(hub.Options{
		Dir: filepath.Join(dir, "data"), Node: node, Bind: c.Raft, Listener: tune.Raft, Peers: peers, Bootstrap: true, Level: config.OwnLevel(dir), Slots: slots,
		Times: tune.Times, BlockCache: tune.BlockCache, IndexCache: tune.IndexCache, LogSegment: tune.LogSegment,
		WatchDisk: tune.WatchDisk, ContactEvery: tune.ContactEvery, OpenBundle: tune.openBundle(), Now: tune.Now, Keeper: keeper,
		Invited:   stations.CreatedByInvitation,
		Site:      func() string { return pages.Load().PhoneSite() },
		KeepPeers: func(peers []hub.Peer) error { return keepPeers(dir, peers) }, Log: log.For("hub", c.ID),
	})
	if err != nil {
		return nil, err
	}
	// The state is open here and nowhere else, so no proof is under way.
	if err := os.RemoveAll(filepath.Join(dir, copiesWork)); err != nil {
		log.For("copies", c.ID).Warn("left behind by a copy that was cut off, in clear", "folder", copiesWork, "error", err)
	}
	var n *Node // set before the link is served
	audited := auditedLink{h, func(e staff.Entry) { n.refused(e) }}
	lh, err := link.NewHub(link.HubOptions{TLS: identity.ServerTLS(node, h.Known), Intake: audited, Archive: h, Releases: h, Post: h, Gate: audited.gate(officeOf(h, node.Pin)), Log: log.For("link", c.ID)})
	if err != nil {
		return nil, errors.Join(err, h.Close())
	}
	ln := tune.Links
	if ln == nil {
		if ln, err = net.Listen("tcp", c.Link); err != nil {
			return nil, errors.Join(hint.Wrap(fmt.Errorf("listen for stations: %w", err), "is another hub node running on this address?"), h.Close())
		}
	}
	serve, stop := context.WithCancel(context.WithoutCancel(ctx))
	copies := &hubCopies{dir: dir, Config: c, pin: node.Pin, hub: h, Peers: h.Peers, leader: h.Leader, Sick: func() string { s := h.Status(); return cmp.Or(s.Waits, s.Diverged, s.Error) }, log: log}
	n = &Node{Hub: h, clock: keeper, Config: c, Copies: copies, links: ln, pages: pages, ready: &readiness{hub: h}, stop: stop, served: make(chan error, 1)}
	n.startWork(serve, dir, log)
	n.work.running.Go(func() { n.watchLevels(serve, lh) })
	go func() { n.served <- lh.Serve(serve, ln) }()
	return n, nil
}

// Shut stops taking from stations, then raft.
func (n *Node) Shut() error {
	n.flushAudit(context.Background())
	n.stop()
	_ = n.links.Close()
	<-n.served
	n.work.running.Wait()
	return n.Hub.Close()
}

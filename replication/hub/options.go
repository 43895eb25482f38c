package hub

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"time"

	"github.com/hashicorp/raft"

	"tramxa/appliance/lib/diskspace"
	"tramxa/appliance/register"
	"tramxa/replication/fsm"
	"tramxa/replication/hubclock"
	"tramxa/replication/identity"
)

// Peer is one voter of the hub.
type Peer struct {
	ID   string `json:"id"`   // as in its certificate; never used again for another machine or an emptied disk
	Raft string `json:"raft"` // host:port where the others reach its raft port
	Link string `json:"link"` // host:port where stations reach it; told to stations that came to a follower
}

// Times are raft's time-outs. The zero value means 4 s, 4 s, 4 s, 50 ms: on a
// busy machine shorter ones lose the leader for nothing. A node stands still for a
// second and more while its database writes tables, and no answer rests on the lease.
type Times struct {
	Heartbeat, Election, Lease, Commit time.Duration
}

// Options of a node.
type Options struct {
	Dir       string         // required; created when missing
	Node      *identity.Node // required: certificate and id
	Clock     identity.Clock
	Bind      string // host:port of the raft port; "": Listener must be given
	Listener  net.Listener
	Peers     []Peer // all voters, this node among them; raft's configuration wins over it
	Bootstrap bool   // found the cluster with Peers when all of them are new

	// KeepPeers is told when the members of the hub have changed, to be given as
	// Peers at the next start. Nil: nobody is told.
	KeepPeers func([]Peer) error

	Times Times

	BlockCache, IndexCache, ValueLogFile int64 // bytes, see fsm.Options

	Reserve uint64 // bytes of the disk that stay free; 0: 1 GiB, or 5 % of the disk up to 2 GiB
	Ballast int64  // bytes kept for a start on a full disk; 0: 256 MiB

	LogSegment     int           // bytes of a file of the raft log; 0: 64 MiB
	SnapshotEvery  uint64        // raft entries after which a snapshot is taken; 0: 16,384
	SnapshotCheck  time.Duration // how often that is looked at; 0: 10 min
	TrailingLogs   uint64        // entries kept behind a snapshot for slow nodes; 0: 10,240
	NoNightly      bool          // no snapshot and state comparison at two in the morning
	WatchDisk      time.Duration // how often the disk is tried; 0: 2 s, negative: never
	ContactEvery   time.Duration // how often a station's contact is written down; 0: 5 min
	MaxUnderWay    int           // batches proposed at once; 0: 32
	ProposeTimeout time.Duration // to get a proposal into raft; 0: 5 s

	// Level is the highest fold version to which this node may be taken: no program comes
	// back to it that folds less. 0: the highest that this program folds.
	Level uint8
	// Slots are finalized before Level rises. Nil: the node has no program to roll back to.
	Slots Slots

	// Invited reports whether a station got its local mint from an invitation. Such a station
	// changes over to a national mint; one that was given its number by hand does not. nil: none did.
	Invited func(*fsm.View, fsm.StationRow) (bool, error)

	// Site tells the public address of the phones' site, which stations print in
	// invitations; "", and nil: there is none.
	Site func() string

	// OpenBundle verifies bundles for Publish. Nil: this node publishes none, but
	// keeps and gives out what others publish.
	OpenBundle   Verifier
	PartsReserve uint64        // bytes of the disk that parts of releases leave free; 0: 1 GiB
	GatherEvery  time.Duration // how often missing parts are asked for; 0: 15 s
	RolloutEvery time.Duration // how often the leader looks whether a release may go on; 0: 1 min
	ProvedFor    time.Duration // how long a ring must have had a release confirmed; 0: 24 h
	HeardWithin  time.Duration // stations silent for longer are not waited for; 0: 48 h

	// Dial opens connections to other nodes' raft ports. Nil: TCP. Tests cut
	// lines with it.
	Dial   func(ctx context.Context, addr string) (net.Conn, error)
	Now    func() time.Time // nil: that of Keeper, or time.Now; becomes data in commands, never order
	Keeper *hubclock.Keeper // nil: Now is always trusted
	Log    *slog.Logger     // nil: discarded

	brake func() // tests slow the state machine down with it
}

func or[T comparable](v, fallback T) T {
	var zero T
	if v == zero {
		return fallback
	}
	return v
}

func (o Options) withDefaults() (Options, error) {
	if o.Dir == "" || o.Node == nil {
		return o, errors.New("a hub node needs a directory and a certificate")
	}
	if _, ok := o.peer(o.Node.ID); !ok {
		return o, fmt.Errorf("node %s is not among the peers of the hub", o.Node.ID)
	}
	seen := map[string]bool{}
	for _, p := range o.Peers {
		if p.ID == "" || p.Raft == "" || seen[p.ID] || seen[p.Raft] {
			return o, fmt.Errorf("peer %q: ids and raft addresses must be given and differ", p.ID)
		}
		seen[p.ID], seen[p.Raft] = true, true
	}
	t := &o.Times
	t.Heartbeat = or(t.Heartbeat, 4*time.Second)
	t.Election = or(t.Election, t.Heartbeat)
	t.Lease = or(t.Lease, t.Heartbeat)
	t.Commit = or(t.Commit, 50*time.Millisecond)
	o.Level = min(or(o.Level, register.Newest()), register.Newest())
	o.Reserve = or(o.Reserve, max(1<<30, diskspace.Reserve(o.Dir)))
	o.Ballast = or(o.Ballast, 256<<20)
	o.LogSegment = or(o.LogSegment, 64<<20)
	o.SnapshotEvery = or(o.SnapshotEvery, 16384)
	o.SnapshotCheck = or(o.SnapshotCheck, 10*time.Minute)
	o.TrailingLogs = or(o.TrailingLogs, 10240)
	o.WatchDisk = or(o.WatchDisk, 2*time.Second)
	o.ContactEvery = or(o.ContactEvery, 5*time.Minute)
	o.MaxUnderWay = or(o.MaxUnderWay, 32)
	o.ProposeTimeout = or(o.ProposeTimeout, 5*time.Second)
	o.PartsReserve = or(o.PartsReserve, 1<<30)
	o.GatherEvery = or(o.GatherEvery, 15*time.Second)
	o.RolloutEvery = or(o.RolloutEvery, time.Minute)
	o.ProvedFor = or(o.ProvedFor, 24*time.Hour)
	o.HeardWithin = or(o.HeardWithin, 48*time.Hour)
	if o.Dial == nil {
		o.Dial = func(ctx context.Context, addr string) (net.Conn, error) {
			return new(net.Dialer).DialContext(ctx, "tcp", addr)
		}
	}
	if o.Now == nil {
		if o.Now = time.Now; o.Keeper != nil {
			o.Now = o.Keeper.Now
		}
	}
	if o.Log == nil {
		o.Log = slog.New(slog.DiscardHandler)
	}
	return o, nil
}

func (o Options) peer(id string) (Peer, bool) {
	for _, p := range o.Peers {
		if p.ID == id {
			return p, true
		}
	}
	return Peer{}, false
}

func (o Options) servers() raft.Configuration {
	var c raft.Configuration
	for _, p := range o.Peers {
		c.Servers = append(c.Servers, raft.Server{Suffrage: raft.Voter, ID: raft.ServerID(p.ID), Address: raft.ServerAddress(p.Raft)})
	}
	return c
}

func (o Options) raftConfig() *raft.Config {
	c := raft.DefaultConfig()
	c.LocalID = raft.ServerID(o.Node.ID)
	c.HeartbeatTimeout, c.ElectionTimeout = o.Times.Heartbeat, o.Times.Election
	c.LeaderLeaseTimeout, c.CommitTimeout = o.Times.Lease, o.Times.Commit
	c.MaxAppendEntries = 16 // full batches with their cribs: some 6 MB, which a slow line carries within the time of a call
	c.BatchApplyCh = false  // with it a time-out of Apply means nothing
	c.ShutdownOnRemove = true
	c.TrailingLogs, c.SnapshotThreshold, c.SnapshotInterval = o.TrailingLogs, o.SnapshotEvery, o.SnapshotCheck
	c.NoLegacyTelemetry = true
	c.Logger = raftLog(o.Log)
	return c
}

package hub

import (
	"context"
	"errors"
	"fmt"
	"net"
	"path/filepath"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/hashicorp/raft"

	"tramxa/appliance/journal"
	"tramxa/appliance/lib/diskspace"
	"tramxa/appliance/lib/vfs"
	"tramxa/replication/fsm"
)

// Errors callers decide on.
var (
	// ErrNotLeader: ask the node that Leader names. Nothing was done.
	ErrNotLeader = errors.New("this node does not lead the hub")
	// ErrUnknownOutcome: the command may or may not take effect. Send it again;
	// every command may be repeated.
	ErrUnknownOutcome = errors.New("the outcome is unknown")
	// ErrBusy: nothing was done; try later.
	ErrBusy = errors.New("the hub is busy")
	// ErrRefused: the state machine refused a command; the text says why.
	ErrRefused = errors.New("refused")
	// ErrStateLost: neither state nor snapshot reach the beginning of the raft
	// log. The node must be removed and come back empty under a new id.
	ErrStateLost = errors.New("state of this node is lost")
	// ErrLogLost: the state contains commands that the raft log has lost. As
	// ErrStateLost: a node that forgot what it promised must not vote.
	ErrLogLost = errors.New("raft log of this node has lost its end")
)

// Hub is one running node.
type Hub struct {
	o     Options
	fsm   *fsm.FSM
	logs  *raftStore
	snaps *raft.FileSnapshotStore
	notes *notes
	raft  *raft.Raft
	trans *raft.NetworkTransport

	room    diskspace.Guard
	stream  *stream
	members members
	fresh   bool // raft had nothing on the disk at the start
	parts   *parts
	wake    chan struct{} // gather looks at once
	slots   chan struct{}
	judging sync.Mutex
	calls   chan raft.RPC // of other nodes, for raft
	post    post
	unknown unknownStations

	allowing sync.Mutex    // held by Allow
	allowed  atomic.Uint32 // see Allowed

	handedOn time.Time // when leadership was given up for want of room; only watch

	ready  atomic.Uint64 // term in which this node leads and has applied all before
	leads  chan bool
	office chan struct{} // this node has begun to lead, or was finalized: rollout looks at once
	stop   chan struct{}
	work   sync.WaitGroup
	closed sync.Once
	shut   func() raft.Future // shuts raft down once

	mu       sync.Mutex
	contacts map[journal.Station]contact
	lacks    int    // parts of releases not here yet
	trouble  string // why, when something went wrong
	waits    string // why this node takes no part
	failed   error
	down     chan struct{} // closed at the first failure
}

// Open starts a node: state first, then the raft log, then the rule that decides
// whether the state is taken as it is or comes back from a snapshot
// (fsm/DESIGN.md), then raft. It returns before there is a leader.
func Open(o Options) (*Hub, error) {
	h, err := prepare(o)
	if err != nil {
		return nil, err
	}
	h.begin(h.takeOffice)
	return h, nil
}

// prepare makes a node with raft in it that nobody follows yet.
func prepare(o Options) (*Hub, error) {
	o, err := o.withDefaults()
	if err != nil {
		return nil, err
	}
	h := &Hub{o: o, slots: make(chan struct{}, o.MaxUnderWay), leads: make(chan bool, 16), office: make(chan struct{}, 1), stop: make(chan struct{}),
		down: make(chan struct{}), wake: make(chan struct{}, 1), contacts: map[journal.Station]contact{}, post: newPost()}
	h.room = diskspace.Guard{FS: vfs.OS, Dir: o.Dir, Reserve: o.Reserve, Ballast: o.Ballast}
	h.members.set(o.Peers)
	h.members.changed(o.Peers)
	if err := h.open(); err != nil {
		return nil, errors.Join(err, h.release())
	}
	h.shut = sync.OnceValue(h.raft.Shutdown)
	return h, nil
}

// begin starts what works beside raft; take is takeOffice, or a test's way to it.
func (h *Hub) begin(take func() error) {
	h.work.Go(func() { h.lead(take) })
	h.work.Go(h.pace)
	h.work.Go(h.watch)
	if h.fresh {
		h.work.Go(h.enter)
	}
	h.work.Go(h.gather)
	h.work.Go(h.rollout)
	h.work.Go(h.keepMail)
	if !h.o.NoNightly {
		h.work.Go(h.nightly)
	}
}

// open opens state, log and snapshots, then the port to the other nodes, which may
// have to help with the state, and then raft.
func (h *Hub) open() error {
	conf := h.o.raftConfig()
	if err := h.openDisk(conf.Logger); err != nil {
		return err
	}
	if err := h.openPort(); err != nil {
		return err
	}
	restore, err := h.settle()
	if err != nil {
		return err
	}
	conf.NoSnapshotRestoreOnStart = !restore
	conf.NotifyCh = h.leads
	h.trans = raft.NewNetworkTransportWithConfig(&raft.NetworkTransportConfig{
		Stream: h.stream, MaxPool: 3, MaxRPCsInFlight: 1, Timeout: max(30*time.Second, h.o.Times.Heartbeat), Logger: conf.Logger.Named("net"),
		ServerAddressProvider: nil, MsgpackUseNewTimeFormat: true,
	})
	h.calls = make(chan raft.RPC)
	if h.raft, err = h.newRaft(conf); err != nil {
		return err
	}
	h.stream.open.Store(true)
	if h.fresh {
		return nil // enter goes on
	}
	return h.admit()
}

func (h *Hub) openDisk(log hclog.Logger) (err error) {
	o := h.o
	if err := vfs.OS.MkdirAll(o.Dir, 0o700); err != nil {
		return err
	}
	if err := h.makeRoom(); err != nil {
		return err
	}
	raftDir := filepath.Join(o.Dir, "raft")
	if err := vfs.OS.MkdirAll(raftDir, 0o700); err != nil {
		return err
	}
	h.fsm, err = fsm.Open(fsm.Options{Dir: filepath.Join(o.Dir, "state"), BlockCache: o.BlockCache, IndexCache: o.IndexCache,
		ValueLogFile: o.ValueLogFile, LogType: h.logType, Room: h.mayApply, Log: o.Log})
	if err != nil {
		return err
	}
	if h.logs, err = openLog(raftDir, o.LogSegment, log.Named("wal")); err != nil {
		return err
	}
	h.logs.verify = true
	h.logs.room = func() error { return h.room.Need(o.Reserve / 2) }
	if h.snaps, err = raft.NewFileSnapshotStoreWithLogger(o.Dir, 2, log.Named("snapshot")); err != nil {
		return fmt.Errorf("snapshots: %w", err)
	}
	if h.fresh, err = h.freshNode(); err != nil {
		return err
	}
	h.notes, err = openNotes(o.Dir, h.fresh, o.Peers)
	return err
}

func (h *Hub) openPort() (err error) {
	if h.parts, err = openParts(filepath.Join(h.o.Dir, "releases"), h.o.PartsReserve); err != nil {
		return err
	}
	lineage, err := h.lineage()
	if err != nil {
		return err
	}
	h.stream, err = newStream(h.o, &h.members, lineage, h.notes.add, h.serve)
	return err
}

// settle says whether the state has to come back from the newest snapshot. That is
// another node's when this one's state was damaged, or not enough is left here; its
// own when no other gives one.
func (h *Hub) settle() (restore bool, err error) {
	restore, err = h.mustRestore()
	if h.fresh || h.fsm.Damage() == nil && !errors.Is(err, ErrStateLost) {
		return restore, err
	}
	if h.borrowState() {
		return h.mustRestore()
	}
	return restore, err
}

// serve takes connections from other nodes that are not raft's.
func (h *Hub) serve(purpose byte, c net.Conn) {
	switch purpose {
	case purposeParts:
		h.serveParts(c)
	case purposeMail:
		h.serveMail(c)
	default:
		h.serveQuestion(c)
	}
}

// logType answers the state machine about indexes it was never given. What the
// log has dropped stands in a snapshot, which Restore or mustRestore saw to.
func (h *Hub) logType(index uint64) (raft.LogType, error) {
	first, err := h.logs.FirstIndex()
	if err != nil {
		return 0, err
	}
	if index < first {
		return raft.LogNoop, nil
	}
	var l raft.Log
	err = h.logs.GetLog(index, &l)
	return l.Type, err
}

// mustRestore says whether the state has to come back from the newest snapshot,
// and refuses to start where no rule leads to the right state.
func (h *Hub) mustRestore() (bool, error) {
	applied := h.fsm.Applied().Index
	first, err1 := h.logs.FirstIndex()
	last, err2 := h.logs.LastIndex()
	list, err3 := h.snaps.List()
	if err := errors.Join(err1, err2, err3); err != nil {
		return false, err
	}
	if len(list) == 0 {
		if first > 1 && applied+1 < first {
			return false, fmt.Errorf("%w: state ends at %d, the log begins at %d, and there is no snapshot", ErrStateLost, applied, first)
		}
		return false, beyond(applied, last)
	}
	newest := list[0]
	if err := beyond(applied, max(last, newest.Index)); err != nil {
		return false, err
	}
	holds, err := snapshotHolds(h.snaps, newest.ID)
	switch {
	case err == nil && applied >= holds:
		return false, nil
	case err != nil && applied >= newest.Index:
		h.o.Log.Error("newest snapshot cannot be read; the state is ahead of it", "snapshot", newest.ID, "error", err)
		return false, nil
	case err != nil:
		return false, fmt.Errorf("%w: state ends at %d and snapshot %s cannot be read: %w", ErrStateLost, applied, newest.ID, err)
	}
	h.o.Log.Warn("state comes back from a snapshot", "applied", applied, "snapshot", newest.Index, "cause", h.fsm.Damage())
	return true, nil
}

func beyond(applied, last uint64) error {
	if applied > last {
		return fmt.Errorf("%w: state contains %d, the log ends at %d", ErrLogLost, applied, last)
	}
	return nil
}

// snapshotHolds returns the newest command in a snapshot. Opening it reads and
// checks the whole file.
func snapshotHolds(snaps raft.SnapshotStore, id string) (uint64, error) {
	_, r, err := snaps.Open(id)
	if err != nil {
		return 0, err
	}
	defer r.Close()
	head, err := fsm.ReadHeader(r)
	return head.Index, err
}

// Close hands leadership on, stops raft and closes the state. Nothing answered
// depends on it.
func (h *Hub) Close() error { return h.close(true) }

// Kill stops the node as a cut of power would, as far as a process can do that
// to itself: no handing on, no last snapshot. For tests and drills.
func (h *Hub) Kill() error { return h.close(false) }

func (h *Hub) close(handOver bool) (err error) {
	h.closed.Do(func() {
		if handOver && h.raft.State() == raft.Leader && len(h.others()) > 0 {
			if terr := h.await(context.Background(), h.raft.LeadershipTransfer()); terr != nil {
				h.o.Log.Info("leadership not handed over", "error", terr)
			}
		}
		close(h.stop)
		h.fsm.Halt()
		err = h.shut().Error()
		h.work.Wait()
		err = errors.Join(err, h.release())
	})
	return err
}

// release closes what open opened.
func (h *Hub) release() error {
	var errs []error
	if h.trans != nil {
		errs = append(errs, h.trans.Close())
	}
	if h.stream != nil {
		_ = h.stream.Close() // the transport has closed it, if there was one
		h.stream.work.Wait()
	}
	if h.logs != nil {
		errs = append(errs, h.logs.Close())
	}
	if h.fsm != nil {
		if err := h.makeRoom(); err != nil { // closing writes; left as it is, the state is that of a cut of power
			return errors.Join(append(errs, err)...)
		}
		errs = append(errs, h.fsm.Close())
	}
	return errors.Join(errs...)
}

// fail records why this node can no longer serve and takes it out of the
// cluster; the process should end and be started again.
func (h *Hub) fail(err error) {
	h.mu.Lock()
	defer h.mu.Unlock()
	if h.failed != nil {
		return
	}
	h.failed = err
	close(h.down)
	h.o.Log.Error("hub node stops", "error", err)
	h.fsm.Halt()
	h.shut()
}

// Failed is closed when the node can no longer serve; Err says why.
func (h *Hub) Failed() <-chan struct{} { return h.down }

// Err returns why the node stopped serving, nil while it serves.
func (h *Hub) Err() error {
	h.mu.Lock()
	defer h.mu.Unlock()
	return h.failed
}

// Leader returns the peer that leads as far as this node knows.
func (h *Hub) Leader() (Peer, bool) {
	_, id := h.raft.LeaderWithID()
	return h.members.peer(string(id))
}

// Leads reports whether this node leads and has applied all that was committed
// before its time.
func (h *Hub) Leads() bool {
	return h.raft.State() == raft.Leader && h.ready.Load() == h.raft.CurrentTerm()
}

// Addr returns the address of the raft port.
func (h *Hub) Addr() string { return string(h.trans.LocalAddr()) }

// View calls fn with this node's state as it is now, on a follower perhaps a
// little old. What fn was given is to be believed when View returns nil.
func (h *Hub) View(fn func(*fsm.View) error) error { return h.fsm.View(fn) }

// Prove reads this node's whole state. fsm.ErrStopped, and the node stops, when some
// of it cannot be read.
func (h *Hub) Prove() error { return h.fsm.Prove() }

// WaitLeader waits until some node leads and this node knows it.
func (h *Hub) WaitLeader(ctx context.Context) (Peer, error) {
	tick := time.NewTicker(20 * time.Millisecond)
	defer tick.Stop()
	for {
		if p, ok := h.Leader(); ok && (p.ID != h.o.Node.ID || h.Leads()) {
			return p, nil
		}
		select {
		case <-ctx.Done():
			return Peer{}, fmt.Errorf("no leader: %w", ctx.Err())
		case <-h.down:
			return Peer{}, h.Err()
		case <-tick.C:
		}
	}
}

package hub

import (
	"context"
	"errors"
	"sync"
	"time"

	"tramxa/appliance/journal"
	"tramxa/replication/fsm"
)

// mailFold is the first fold version with mailboxes.
const mailFold = 3

// How often a node forwards read acknowledgments to the leader, and how often expired mail is removed.
const (
	readMarkInterval = 5 * time.Second
	sweepInterval    = time.Hour
)

// mailState is a node's in-memory state for mail and command forwarding. Losing it is harmless.
type mailState struct {
	connSlots chan struct{} // semaphore for connections to the leader

	asking sync.Mutex
	asked  time.Time // when catchUp last asked the leader; guarded by asking

	mu       sync.Mutex
	idle     []*forwardConn
	reads    map[fsm.BoxID]uint64 // read marks that are not committed yet
	watchers []func(journal.Station, uint64)
}

func newMailState() mailState {
	return mailState{connSlots: make(chan struct{}, maxForwardConns), reads: map[fsm.BoxID]uint64{}}
}

// idleConn returns an idle connection to the node to, or nil. It closes expired connections and
// those to other nodes.
func (p *mailState) idleConn(to string) (found *forwardConn) {
	p.mu.Lock()
	defer p.mu.Unlock()
	kept := p.idle[:0]
	for _, l := range p.idle {
		switch {
		case l.to != to || time.Since(l.used) > forwardIdleTimeout:
			_ = l.Close() // it is idle
		case found == nil:
			found = l
		default:
			kept = append(kept, l)
		}
	}
	p.idle = kept
	return found
}

func (p *mailState) putIdle(l *forwardConn) {
	p.mu.Lock()
	defer p.mu.Unlock()
	l.used = time.Now()
	p.idle = append(p.idle, l)
}

func (p *mailState) notify(s journal.Station, number uint64) {
	p.mu.Lock()
	watchers := p.watchers
	p.mu.Unlock()
	for _, tell := range watchers {
		tell(s, number)
	}
}

// read records that a mailbox's reader has stored the messages up to number after.
func (p *mailState) read(box fsm.BoxID, after uint64) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.reads[box] = max(p.reads[box], after)
}

// marks dequeues and returns up to fsm.MaxReads pending read acknowledgments.
func (p *mailState) marks() (list []fsm.ReadAck) {
	p.mu.Lock()
	defer p.mu.Unlock()
	for box, after := range p.reads {
		if len(list) == fsm.MaxReads {
			break
		}
		list = append(list, fsm.ReadAck{Box: box, After: after})
		delete(p.reads, box)
	}
	return list
}

// maintainMail periodically forwards read acknowledgments and, on the leader, removes expired mail.
func (h *Hub) maintainMail() {
	tick := time.NewTicker(readMarkInterval)
	defer tick.Stop()
	defer h.mail.idleConn("") // closes all idle connections
	var swept time.Time
	for {
		select {
		case <-h.stop:
			return
		case <-h.down:
			return
		case <-tick.C:
		}
		ctx, cancel := h.timeoutContext(time.Minute)
		err := h.sendMarks(ctx)
		if err == nil && h.IsLeader() && time.Since(swept) >= sweepInterval && h.clockSettled() {
			if err = h.sweepMail(ctx); err == nil {
				swept = time.Now()
			}
		}
		cancel()
		if err != nil {
			h.o.Log.Info("mailbox maintenance failed; retrying later", "error", err)
		}
	}
}

// timeoutContext returns a context that ends after a timeout or when the node stops, so that
// Close does not wait for an unresponsive node.
func (h *Hub) timeoutContext(most time.Duration) (context.Context, context.CancelFunc) {
	ctx, cancel := context.WithTimeout(context.Background(), most)
	go func() {
		select {
		case <-h.stop:
			cancel()
		case <-ctx.Done():
		}
	}()
	return ctx, cancel
}

// sendMarks forwards pending read acknowledgments to the leader. Failed ones are retried in the next call.
func (h *Hub) sendMarks(ctx context.Context) error {
	for list := h.mail.marks(); len(list) > 0; list = h.mail.marks() {
		if _, _, err := h.forward(ctx, fsm.MarkRead{At: h.now(), Reads: list}); err != nil {
			for _, r := range list {
				h.mail.read(r.Box, r.After)
			}
			return err
		}
	}
	return nil
}

var errHasMailbox = errors.New("at least one mailbox exists")

// sweepMail removes expired messages and mailboxes. It runs on the leader.
func (h *Hub) sweepMail(ctx context.Context) error {
	err := h.fsm.View(func(v *fsm.View) error {
		return v.Boxes(func(fsm.BoxRow) error { return errHasMailbox })
	})
	if !errors.Is(err, errHasMailbox) {
		return err // without mailboxes there is nothing to propose
	}
	for {
		v, _, err := h.propose(ctx, fsm.SweepMail{At: h.now()})
		if err != nil || v.Want == 0 {
			return err
		}
	}
}

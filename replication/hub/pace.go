package hub

import (
	"strconv"
	"time"

	"github.com/hashicorp/raft"
)

// A follower acknowledges what it has stored, not what it has applied, and raft lets 128
// deliveries wait for its state machine. One that folds slower than the leader would fall
// minutes behind, and once elected take nothing for as long. So it leaves new entries
// unanswered while more than maxBacklog deliveries wait. The hub then goes at the pace of
// a majority, and a slower node lacks entries and cannot be elected.
const (
	maxBacklog = 4
	maxHold    = 10 * time.Second // well below the time after which the leader gives a call up
)

// paced is the transport as raft sees it: its calls come through pace.
type paced struct {
	*raft.NetworkTransport
	calls chan raft.RPC
}

func (p paced) Consumer() <-chan raft.RPC { return p.calls }

// pace hands the calls of other nodes to raft. Votes and heartbeats never wait. A
// connection has one call at a time, so none overtakes another of its connection.
func (h *Hub) pace() {
	for {
		select {
		case <-h.stop:
			return
		case call := <-h.trans.Consumer():
			h.work.Go(func() {
				if more, ok := call.Command.(*raft.AppendEntriesRequest); ok && len(more.Entries) > 0 {
					h.hold()
				}
				select {
				case h.calls <- call:
				case <-h.stop:
				}
			})
		}
	}
}

// hold waits for the state machine, unless that waits for room on the disk.
func (h *Hub) hold() {
	for begin := time.Now(); h.backlog() > maxBacklog && time.Since(begin) < maxHold && h.room.Check() == nil; {
		select {
		case <-h.stop:
			return
		case <-time.After(10 * time.Millisecond):
		}
	}
}

// mayApply is asked before each transaction of the state machine.
func (h *Hub) mayApply() error {
	if h.o.brake != nil {
		h.o.brake()
	}
	return h.room.Check()
}

// backlog is how many deliveries of committed entries wait for the state machine.
func (h *Hub) backlog() int {
	n, _ := strconv.Atoi(h.raft.Stats()["fsm_pending"]) // TestSlowFollowersSetThePace fails when raft names it otherwise
	return n
}

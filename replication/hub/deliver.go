package hub

import (
	"fmt"
	"slices"
	"strconv"

	"github.com/hashicorp/raft"

	"tramxa/appliance/lib/stall"
)

// Raft 1.8 assumes that a follower's log reaches back to its snapshot, and that the log ends
// where raft last wrote. Neither holds after a restore or a snapshot installation, which empty
// the log. A follower then rejects every request, and the leader resends its snapshot forever.

// deliver passes an RPC to raft and forwards the response. Raft handles one RPC at a time
// anyway, so the lock costs nothing.
func (h *Hub) deliver(call raft.RPC) {
	h.delivering.Lock()
	defer h.delivering.Unlock()
	if req, ok := call.Command.(*raft.AppendEntriesRequest); ok {
		skipSnapshotted(req, h.lastSnapshot())
	}
	if call.Reader != nil {
		call.Reader = stall.Reader(call.Reader, h.o.Progress.Step)
	}
	response := make(chan raft.RPCResponse, 1)
	select {
	case h.calls <- raft.RPC{Command: call.Command, Reader: call.Reader, RespChan: response}:
	case <-h.stop:
		return
	}
	select {
	case r := <-response:
		if err := h.checkLastIndex(); err != nil {
			h.fail(err)
		}
		call.RespChan <- r
	case <-h.stop:
	}
}

// skipSnapshotted removes the references to entries up to index snapshot from req. Those entries
// are committed, so they match the leader's, but raft would look for them in the log.
func skipSnapshotted(req *raft.AppendEntriesRequest, snapshot uint64) {
	if req.PrevLogEntry > snapshot || snapshot == 0 {
		return
	}
	// Local entries beyond the request have not been compared, and must not be committed.
	req.LeaderCommitIndex = min(req.LeaderCommitIndex, req.PrevLogEntry+uint64(len(req.Entries)))
	req.Entries = slices.DeleteFunc(req.Entries, func(l *raft.Log) bool { return l.Index <= snapshot })
	req.PrevLogEntry, req.PrevLogTerm = 0, 0 // raft checks no previous entry
}

// checkLastIndex returns an error if raft counts on entries that it has deleted from the log,
// which only a restart corrects. That happens when a snapshot replaces a longer log, and when a
// write fails after a truncation.
func (h *Hub) checkLastIndex() error {
	cached := h.raft.LastIndex() // read first: a leader stores entries before it counts them
	stored, err := h.logs.LastIndex()
	if err != nil || cached <= stored || cached <= h.lastSnapshot() {
		return err
	}
	return fmt.Errorf("raft has deleted its log up to entry %d; restart the node, and it will catch up", cached)
}

// lastSnapshot returns the raft index of the newest snapshot, or 0 if there is none.
func (h *Hub) lastSnapshot() uint64 {
	n, _ := strconv.ParseUint(h.raft.Stats()["last_snapshot_index"], 10, 64) // TestFollowerRejoinsAfterLostResponse fails if raft renames this key
	return n
}

package hub

import (
	"context"
	"fmt"
	"time"

	"github.com/hashicorp/raft"

	"tramxa/appliance/lib/stall"
)

// StallTimeout is how long work on the whole state may show no progress. It covers the steps in which
// raft and badger report none, such as checksumming a snapshot's file.
const StallTimeout = 20 * time.Minute

// Progress returns a number that changes while this node receives, loads or applies data.
func (h *Hub) Progress() uint64 { return h.o.Progress.Steps() + h.fsm.Applied().Index }

// untilStalled calls work, and cancels it if this node makes no progress.
func (h *Hub) untilStalled(ctx context.Context, work func(context.Context) error) error {
	return stall.Do(ctx, h.o.Timeouts.Stall, h.o.Progress.Probe, work)
}

// progressOf returns another node's nodeInfo.Progress.
func (h *Hub) progressOf(ctx context.Context, id raft.ServerID) (uint64, error) {
	p, ok := h.members.peer(string(id))
	if !ok {
		return 0, fmt.Errorf("node %s is not a member", id)
	}
	n, err := h.queryNode(ctx, p)
	return n.Progress, err
}

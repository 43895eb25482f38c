package hub

import (
	"context"
	"fmt"
)

// SyncWithLeader is like CatchUp, but returns an error unless this node has applied everything
// that the leader has. Use it where a stale read is not acceptable.
func (h *Hub) SyncWithLeader(ctx context.Context) error {
	if h.verifyLeader(ctx) {
		return nil
	}
	_, index, err := h.forward(ctx, nil)
	if err != nil {
		return err
	}
	if h.waitApplied(ctx, index); h.fsm.Applied().Index < index {
		return fmt.Errorf("%w: this node is behind the leader", ErrBusy)
	}
	return nil
}

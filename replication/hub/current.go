package hub

import (
	"context"
	"fmt"
)

// Current is CatchUp for those who must not read an older state: it fails unless this node
// has applied what a leader has now.
func (h *Hub) Current(ctx context.Context) error {
	if h.stillLeads(ctx) {
		return nil
	}
	_, index, err := h.orderMail(ctx, nil)
	if err != nil {
		return err
	}
	if h.reach(ctx, index); h.fsm.Applied().Index < index {
		return fmt.Errorf("%w: this node is behind the leader", ErrBusy)
	}
	return nil
}

package hub

import (
	"context"
	"errors"
	"fmt"
	"time"

	"tramxa/appliance/lib/hint"
	"tramxa/replication/docstore"
	"tramxa/replication/fsm"
)

// ErrOldNodes means that the hub's fold version has no desk yet.
var ErrOldNodes = hint.Wrap(fmt.Errorf("%w: the hub's update is not finalized", ErrRefused), "update every node that runs an older program, then run 'tramxa hub finalize'")

// An order is repeated for orderPatience while no leader answers. One that lost its power
// does not hang up, so a try ends after orderTry.
const (
	orderPatience = 15 * time.Second
	orderTry      = 5 * time.Second
	orderAgain    = 100 * time.Millisecond
)

// Order has the leader decide about an operator's command, from any node. It returns when
// the command is committed and, unless this node is far behind, applied here. It takes edits
// of the desk, registrations, fences, released installations, units and mint numbers. After
// ErrUnknownOutcome the command may still take effect.
func (h *Hub) Order(ctx context.Context, c fsm.Command) error {
	if err := checkOrder(c); err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, orderPatience)
	defer cancel()
	for {
		err := h.orderOnce(ctx, c)
		if !errors.Is(err, ErrNotLeader) && !errors.Is(err, ErrUnknownOutcome) && !errors.Is(err, ErrBusy) {
			return err
		}
		select {
		case <-time.After(orderAgain):
			continue
		case <-ctx.Done():
		case <-h.stop:
		}
		return fmt.Errorf("%w: %w", ErrUnknownOutcome, err)
	}
}

// operators reports whether Order takes a command.
func operators(c fsm.Command) bool {
	switch c.(type) {
	case fsm.EditDesk, fsm.RegisterStation, fsm.FenceStation, fsm.ReleaseInstall, fsm.AddUnits, fsm.GrantMint:
		return true
	}
	return false
}

// checkOrder refuses a command that nodes could not read: all of them would stop at it.
func checkOrder(c fsm.Command) error {
	if !operators(c) {
		return fmt.Errorf("%w: %T is no operator's command", ErrRefused, c)
	}
	b, err := fsm.EncodeCommand(c)
	if err == nil {
		_, err = fsm.DecodeCommand(b)
	}
	if err != nil {
		return fmt.Errorf("%w: %w", ErrRefused, err)
	}
	return nil
}

func (h *Hub) orderOnce(ctx context.Context, c fsm.Command) error {
	if err := h.awaitDesk(ctx); err != nil {
		return err
	}
	try, cancel := context.WithTimeout(ctx, orderTry)
	defer cancel()
	v, index, err := h.orderMail(try, c)
	if err != nil {
		return err
	}
	h.reach(ctx, index)
	switch v.Outcome {
	case fsm.Done:
		return nil
	case fsm.Differs:
		if h.fsm.Applied().Index < index { // deciding anew would read the same
			return ErrBusy
		}
		return docstore.ErrStale
	}
	return fmt.Errorf("%w: %s", ErrRefused, or(v.Reason, v.Outcome.String()))
}

// HasDesk reports whether the fold version in force has the desk, as far as this node knows.
func (h *Hub) HasDesk() bool {
	var fold uint32
	err := h.fsm.View(func(v *fsm.View) (err error) {
		fold, err = v.Fold()
		return err
	})
	return err == nil && fold >= fsm.DeskFold
}

// awaitDesk gives a new hub the moment that it needs to come to its fold version.
func (h *Hub) awaitDesk(ctx context.Context) error {
	for end := time.Now().Add(mailWait); !h.HasDesk(); time.Sleep(orderAgain) {
		_, led := h.Leader()
		switch {
		case h.Allowed() < fsm.DeskFold:
			return ErrOldNodes
		case !led || ctx.Err() != nil:
			return ErrNotLeader
		case time.Now().After(end):
			return ErrOldNodes
		case h.Leads():
			if err := h.raise(ctx); err != nil {
				return err
			}
		}
	}
	return nil
}

// CatchUp waits a little until this node has applied what the leader has now.
func (h *Hub) CatchUp(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, orderTry)
	defer cancel()
	if h.Leads() {
		return
	}
	if _, index, err := h.orderMail(ctx, nil); err == nil {
		h.reach(ctx, index)
	}
}

package hub

import (
	"context"
	"errors"
	"fmt"
	"net"
	"slices"
	"strings"
	"time"

	"tramxa/appliance/lib/ctxtime"
	"tramxa/appliance/lib/stall"
	"tramxa/appliance/register"
	"tramxa/replication/docstore"
	"tramxa/replication/fsm"
)

// Slots holds the installed versions that a node can roll back to. *update.Store implements it.
type Slots interface {
	CanFinalize(level int) error
	Finalize(level int) error
}

// finalizeTimeout is how long raising the fold version may show no progress.
const finalizeTimeout = 5 * time.Minute

// finalizeRequests is the collection that records the data level to which stations must finalize.
const finalizeRequests docstore.Collection[uint8] = "finalize"

const finalizeKey = "stations"

// Levels are the data levels of a hub, as one node knows them.
type Levels struct {
	InForce uint8 `json:"level"`            // the fold version
	Newest  uint8 `json:"newest"`           // the highest level that this binary supports
	Ordered uint8 `json:"stations_ordered"` // the level to which stations must finalize; 0: none
}

// Final reports whether the hub is at the highest data level that this binary supports.
func (l Levels) Final() bool { return l.InForce >= l.Newest }

// Levels returns the hub's data levels according to this node.
func (h *Hub) Levels() (l Levels, err error) {
	err = h.fsm.View(func(v *fsm.View) (err error) {
		l, err = levelsIn(v)
		return err
	})
	return l, err
}

func levelsIn(v *fsm.View) (Levels, error) {
	fold, err := v.FoldVersion()
	if err != nil {
		return Levels{}, err
	}
	order, err := finalizeRequests.Get(v, finalizeKey)
	return Levels{InForce: uint8(fold), Newest: register.MaxLevel(), Ordered: order.Value}, err
}

// Reasons why a node blocks finalizing.
const (
	BlockDown  = "down"  // it does not respond
	BlockOld   = "old"   // its version does not support the level
	BlockTrial = "trial" // it is trying or switching to another version
)

// FinalizeBlocker is a node that keeps the hub from being finalized.
type FinalizeBlocker struct{ Node, Reason string }

// BlockedError lists the nodes that keep the hub from being finalized. It wraps ErrRefused.
type BlockedError []FinalizeBlocker

func (e BlockedError) Unwrap() error { return ErrRefused }

func (e BlockedError) Error() string {
	says := map[string]string{
		BlockDown:  "does not answer: start it, or update it if it is running",
		BlockOld:   "runs an older version: update it",
		BlockTrial: "is trying or switching to another version: wait until that is confirmed",
	}
	var lines []string
	for _, b := range e {
		lines = append(lines, "node "+b.Node+" "+says[b.Reason])
	}
	return "the hub cannot be finalized yet: " + strings.Join(lines, "; ")
}

// FinalizeBlockers queries every node and returns those that cannot be finalized to this binary's
// highest level.
func (h *Hub) FinalizeBlockers(ctx context.Context) (list []FinalizeBlocker) {
	answers, silent := h.queryNodes(ctx, h.others())
	answers[h.o.Node.ID] = h.nodeInfoFor(h.o.Node.ID)
	for id, err := range silent {
		if errors.Is(err, errOldNode) {
			list = append(list, FinalizeBlocker{id, BlockOld})
		} else {
			list = append(list, FinalizeBlocker{id, BlockDown})
		}
	}
	for id, n := range answers {
		switch {
		case n.Level >= register.MaxLevel():
		case n.Newest < register.MaxLevel():
			list = append(list, FinalizeBlocker{id, BlockOld})
		case n.Trial:
			list = append(list, FinalizeBlocker{id, BlockTrial})
		}
	}
	slices.SortFunc(list, func(a, b FinalizeBlocker) int { return strings.Compare(a.Node, b.Node) })
	return list
}

// Finalize raises the hub to this binary's highest level, from any node. If every node supports
// the level, it calls backup, has every node give up rollback, and waits until the leader has
// raised the fold version. The fold version rises only after the last node's step is durable,
// so Finalize can be called again after a failure or a power loss.
func (h *Hub) Finalize(ctx context.Context, backup func(context.Context) error) error {
	l, err := h.Levels()
	if err != nil || l.Final() {
		return err
	}
	check := func(ctx context.Context) error {
		if list := h.FinalizeBlockers(ctx); list != nil {
			return BlockedError(list)
		}
		return nil
	}
	steps := []func(context.Context) error{check, backup, check} // a backup may take minutes
	if h.allAllow(ctx, l.Newest) {
		steps = nil // the level is about to rise by itself, as on a new hub
	}
	for _, step := range steps {
		if err := step(ctx); err != nil {
			return err
		}
	}
	return stall.Do(ctx, finalizeTimeout, h.o.Progress.Probe, func(ctx context.Context) error { return h.awaitLevel(ctx, l.Newest) })
}

// awaitLevel finalizes every node, and waits until this one has raised its fold version.
func (h *Hub) awaitLevel(ctx context.Context, level uint8) error {
	// The first round finalizes the nodes. Later rounds make the leader check them again.
	for {
		if err := h.allowAll(ctx, level); err != nil {
			return fmt.Errorf("%w: %w", ErrUnknownOutcome, err)
		}
		if !ctxtime.Sleep(ctx, changePause) {
			return fmt.Errorf("%w: the nodes are finalized, but the hub's data level has not risen yet: %w", ErrUnknownOutcome, ctx.Err())
		}
		if l, err := h.Levels(); err != nil || l.Final() {
			return err
		}
	}
}

// allAllow reports whether every node already permits raising the fold version to level.
func (h *Hub) allAllow(ctx context.Context, level uint8) bool {
	if h.AllowedLevel() < level {
		return false
	}
	others := h.others()
	answers, _ := h.queryNodes(ctx, others)
	return !slices.ContainsFunc(others, func(p Peer) bool { return answers[p.ID].Level < level })
}

func (h *Hub) allowAll(ctx context.Context, level uint8) error {
	for _, p := range h.others() {
		if err := h.askToAllow(ctx, p, level); err != nil {
			return fmt.Errorf("finalize node %s: %w", p.ID, err)
		}
	}
	return h.AllowLevel(level)
}

func (h *Hub) askToAllow(ctx context.Context, p Peer, level uint8) error {
	c, err := h.startRPC(ctx, p, rpcFinalize)
	if err != nil {
		return err
	}
	defer c.Close()
	var problem string
	if err := writeFrame(c, level); err != nil {
		return err
	}
	if err := readFrame(c, &problem); err != nil {
		return err
	}
	if problem != "" {
		return errors.New(problem)
	}
	return nil
}

func (h *Hub) serveFinalize(c net.Conn) error {
	var level uint8
	if err := readFrame(c, &level); err != nil {
		return err
	}
	return writeFrame(c, errorText(h.AllowLevel(level)))
}

// AllowLevel durably gives up this node's rollback to versions that lack the given data level, and lets
// the leader raise the fold version that far.
func (h *Hub) AllowLevel(level uint8) error {
	if level > register.MaxLevel() {
		return fmt.Errorf("%w: this version supports levels up to %d, not %d", ErrRefused, register.MaxLevel(), level)
	}
	h.allowing.Lock()
	defer h.allowing.Unlock()
	if level > h.AllowedLevel() {
		if h.o.Slots != nil {
			if err := h.o.Slots.Finalize(int(level)); err != nil {
				return err
			}
		}
		h.allowed.Store(uint32(level))
		h.o.Log.Info("node is finalized", "data_level", level)
	}
	select {
	case h.rolloutWake <- struct{}{}:
	default:
	}
	return nil
}

// AllowedLevel returns the highest fold version that this node permits: Options.Level, unless
// AllowLevel has raised it.
func (h *Hub) AllowedLevel() uint8 { return max(h.o.Level, uint8(h.allowed.Load())) }

// onTrial reports whether this node cannot be finalized now because an update is on trial or in progress.
func (h *Hub) onTrial() bool {
	return h.AllowedLevel() < register.MaxLevel() && h.o.Slots != nil && h.o.Slots.CanFinalize(int(register.MaxLevel())) != nil
}

// FinalizeStations instructs all stations to finalize to the hub's level. The instruction
// persists: a station follows it once it has confirmed a version that supports the level.
func (h *Hub) FinalizeStations(ctx context.Context) error {
	l, err := h.Levels()
	if err != nil {
		return err
	}
	if !l.Final() {
		return ErrOldNodes
	}
	return docstore.Write(ctx, h, finalizeRequests.Set(finalizeKey, l.InForce))
}

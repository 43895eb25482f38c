package registrar

import "context"

// An UndoHook calls undo, and then updates the data outside the register that relied on the removed events.
// op is the operation that recorded them, or 0 if they are not of one operation.
type UndoHook func(ctx context.Context, actor uint32, op uint64, undo func() error) error

// OnUndo sets the hook of [Registrar.RunUndo]. It must be called before the first undo.
func (r *Registrar) OnUndo(hook UndoHook) { r.undoHook = hook }

// undoingKey marks the context of a running undo.
type undoingKey struct{}

// RunUndo runs undo, which takes back a source's events, through the hook. Nested calls skip the hook, because
// the outer undo may still record an event again, or hold a lock that the hook needs.
func (r *Registrar) RunUndo(ctx context.Context, actor uint32, op uint64, undo func(context.Context) error) error {
	if r.undoHook == nil || ctx.Value(undoingKey{}) != nil {
		return undo(ctx)
	}
	return r.undoHook(ctx, actor, op, func() error { return undo(context.WithValue(ctx, undoingKey{}, true)) })
}

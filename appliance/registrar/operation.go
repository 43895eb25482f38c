package registrar

import (
	"context"
	"fmt"

	"tramxa/appliance/journal"
	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/appliance/store"
)

// seriesDevices is the first device number reserved for operations. Real devices are numbered from 1.
const seriesDevices = 1 << 31

// OperationKey returns the idempotency key of the n-th command (starting at 1) of an operation. An
// interrupted operation resumes by resending all of its commands.
func OperationKey(op journal.Seq, n uint64) Key {
	return Key{Device: seriesDevices | uint32(op), Seq: n}
}

// BeginOperation durably starts an operation and returns its id, which each of its commands must carry
// in Command.Op.
func (r *Registrar) BeginOperation(ctx context.Context, actor uint32, e population.OperationBegun) (journal.Seq, error) {
	got, err := r.writeSystemEntry(ctx, actor, func(*store.Tx) (population.Entry, error) { return e, nil }, 0)
	return got.First, err
}

// EndOperation marks an operation as finished. It does nothing if the operation has already ended.
func (r *Registrar) EndOperation(ctx context.Context, actor uint32, e population.OperationEnded) error {
	_, err := r.writeSystemEntry(ctx, actor, func(tx *store.Tx) (population.Entry, error) {
		o := tx.View().Operation(e.Operation)
		switch {
		case o == nil:
			return nil, fmt.Errorf("%w: there is no operation %d", ErrBadCommand, e.Operation)
		case o.Ended:
			return nil, nil
		}
		return e, nil
	}, journal.Seq(e.Operation))
	return err
}

// writeSystemEntry writes a bookkeeping entry on behalf of actor. It checks the user's role but
// runs no rules.
func (r *Registrar) writeSystemEntry(ctx context.Context, actor uint32, make func(*store.Tx) (population.Entry, error), op journal.Seq) (store.CommittedRange, error) {
	return r.store.Update(ctx, func(tx *store.Tx) error {
		e, err := make(tx)
		if err != nil || e == nil {
			return err
		}
		t := &attempt{r: r, tx: tx, actor: actor, cmd: Command{Entries: []population.Entry{e}, Op: op}}
		if err := authorize(tx.View(), actor, t.cmd); err != nil {
			return err
		}
		kind, version, body, err := population.EncodeBody(tx.GenesisMint(), e)
		if err != nil {
			return fmt.Errorf("%w: %w", ErrBadCommand, err)
		}
		_, err = tx.Add(journal.Draft{Envelope: t.envelope(e, kind, version), Body: body})
		return err
	})
}

func (r *Registrar) operation(ctx context.Context, op journal.Seq) (*population.Operation, error) {
	var o *population.Operation
	err := r.store.View(ctx, func(v *register.View) error {
		o = v.Operation(uint64(op))
		return nil
	})
	if err == nil && o == nil {
		err = fmt.Errorf("%w: there is no operation %d", ErrBadCommand, op)
	}
	return o, err
}

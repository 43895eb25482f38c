package registrar

import (
	"context"
	"errors"

	"tramxa/appliance/population"
	"tramxa/appliance/store"
)

// GiveHandover records that departing persons received a handover document. sign creates the
// document with the given id and returns its digest; it is called again if another command
// takes that id first. A retry with the same key changes nothing.
func (r *Registrar) GiveHandover(ctx context.Context, actor uint32, key Key, e population.HandoverGiven, sign func(population.ID) ([]byte, error)) (Result, error) {
	for try := 1; ; try++ {
		var before []uint64
		_, err := r.store.Update(ctx, func(tx *store.Tx) error {
			before, _ = tx.LookupCommand(key.Device, key.Seq)
			e.ID = tx.NextID()
			return nil
		})
		if err != nil || before != nil {
			return Result{Status: StatusRecorded, Seqs: before, Repeat: true}, err
		}
		if e.Digest, err = sign(e.ID); err != nil {
			return Result{}, err
		}
		a, err := r.Record(ctx, actor, Command{Key: key, Entries: []population.Entry{e}})
		if !errors.Is(err, ErrBadCommand) || try == maxAttempts {
			return a, err
		}
	}
}

package registrar

import (
	"context"
	"errors"

	"tramxa/appliance/store"
)

// DryRunSeries is like DryRun for several commands, each validated as if the earlier ones had been
// recorded. Together they may have journal.MaxGroup entries.
//
// next returns command i, given the results of the earlier ones, whose IDs are valid only within the
// series. It runs in the store's writer, possibly more than once for one i. The series ends after n
// commands or after the first that would not be recorded.
func (r *Registrar) DryRunSeries(ctx context.Context, actor uint32, n int, next func(i int, earlier []Result) Command) (results []Result, err error) {
	_, err = r.store.Update(ctx, func(tx *store.Tx) error {
		results = results[:0]
		for i := range n {
			t := &attempt{r: r, tx: tx, cmd: next(i, results), actor: actor}
			t.cmd.Key = Key{}
			if err := wellFormed(t.cmd); err != nil {
				return err
			}
			if err := t.run(); err != nil {
				return err
			}
			a := t.finish(true)
			if a.Status != StatusPassed {
				results = append(results, a)
				break
			}
			a.IDs = t.answer.IDs
			results = append(results, a)
		}
		return errRollback
	})
	if errors.Is(err, errRollback) {
		err = nil
	}
	return results, err
}

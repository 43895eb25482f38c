package store

import (
	"fmt"

	"tramxa/appliance/journal"
	"tramxa/appliance/lib/kv"
	"tramxa/appliance/lib/rowsum"
	"tramxa/appliance/population"
	"tramxa/appliance/register"
)

// A replayer applies journal records to a view that has no readers. It writes the records' own
// rows as they arrive, but folds persons and households only when many are pending or at the
// end, once for all their records, which makes replay fast. The view is inconsistent until
// finish returns.
type replayer struct {
	v      *view
	origin journal.Origin
	txn    kv.Txn // for reads
	sum    rowsum.Sum
	reg    *register.Tx
	last   journal.Seq
	at     uint64 // timestamp of the newest commit
}

const (
	maxBufferedRows  = 32 << 10 // buffered before they are written
	maxBufferedBytes = 6 << 20
	maxPending       = 100_000 // entities pending a fold; about 10 MB
	foldAtOnce       = 256     // entities folded between checks of the buffer's size
)

func newReplayer(v *view, origin journal.Origin) *replayer {
	f := &replayer{v: v, origin: origin, sum: v.sum, last: v.seq(), at: stamp(v.seq())}
	f.txn = kv.Begin(v.db, f.at, false)
	f.reg = register.Begin(f.txn, origin.Station)
	f.reg.TrackChecksum(&f.sum)
	if f.last == 0 { // otherwise filling the cache may take longer than the replay
		f.reg.UseLookupCache(new(register.LookupCache))
	}
	return f
}

func (f *replayer) discard() { f.txn.Discard() }

func (f *replayer) fold(rec journal.Record) error {
	if _, err := f.reg.Apply(population.Mint(f.origin.Mint), rec); err != nil {
		return err
	}
	f.last = rec.Seq
	if err := f.flushIfFull(); err != nil || f.reg.StaleEntities() < maxPending {
		return err
	}
	return f.foldPending()
}

func (f *replayer) foldPending() error {
	for f.reg.StaleEntities() > 0 {
		if err := f.reg.FoldStale(foldAtOnce); err != nil {
			return err
		}
		if err := f.flushIfFull(); err != nil {
			return err
		}
	}
	return nil
}

// flushIfFull writes the buffered rows to the view if there are too many. Each write needs an unused
// badger timestamp below the last record's; if there is none yet, the write is postponed.
func (f *replayer) flushIfFull() error {
	if rows, bytes := f.reg.Buffered(); rows < maxBufferedRows && bytes < maxBufferedBytes || f.at+1 >= stamp(f.last) {
		return nil
	}
	rows, err := changedRows(f.reg)
	if err == nil {
		err = f.v.write(rows, f.at+1)
	}
	if err != nil {
		return fmt.Errorf("write the folded rows: %w", err)
	}
	f.at++
	f.v.db.SetDiscardTs(f.at)
	f.txn.Discard()
	f.txn = kv.Begin(f.v.db, f.at, false)
	f.reg.Continue(f.txn)
	return nil
}

// finish commits the view at the last applied record.
func (f *replayer) finish() error {
	if f.last == f.v.seq() {
		return nil
	}
	if err := f.foldPending(); err != nil {
		return err
	}
	rows, err := changedRows(f.reg)
	if err != nil {
		return err
	}
	return f.v.commit(rows, f.last, f.sum)
}

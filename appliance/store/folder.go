package store

import (
	"fmt"

	"github.com/dgraph-io/badger/v4"

	"tramxa/appliance/journal"
	"tramxa/appliance/lib/rowsum"
	"tramxa/appliance/population"
	"tramxa/appliance/register"
)

// folder brings a view that nobody reads to a later record. The rows of records go
// to the database as they come; persons and households are folded when many wait, or
// at the end: once for all records about them, which is what makes a replay quick.
// Until finish the database is of no use to anybody else.
type folder struct {
	v      *view
	origin journal.Origin
	txn    *badger.Txn // what is read
	sum    rowsum.Sum
	reg    *register.Tx
	last   journal.Seq
	at     uint64 // timestamp of the newest commit
}

const (
	heldRows    = 32 << 10 // of the records, before they are written
	heldBytes   = 6 << 20
	mostWaiting = 100_000 // entities that wait to be folded: some 10 MB
	foldAtOnce  = 256     // of them, before their rows are written
)

func newFolder(v *view, origin journal.Origin) *folder {
	f := &folder{v: v, origin: origin, sum: v.sum, last: v.seq(), at: stamp(v.seq())}
	f.txn = v.db.NewTransactionAt(f.at, false)
	f.reg = register.Begin(f.txn, origin.Station)
	f.reg.Count(&f.sum)
	return f
}

func (f *folder) discard() { f.txn.Discard() }

// fold takes the next record in.
func (f *folder) fold(rec journal.Record) error {
	if _, err := f.reg.Apply(population.Mint(f.origin.Mint), rec); err != nil {
		return err
	}
	f.last = rec.Seq
	if err := f.unload(); err != nil || f.reg.Waiting() < mostWaiting {
		return err
	}
	return f.settle()
}

// settle folds everybody who waits.
func (f *folder) settle() error {
	for f.reg.Waiting() > 0 {
		if err := f.reg.Fold(foldAtOnce); err != nil {
			return err
		}
		if err := f.unload(); err != nil {
			return err
		}
	}
	return nil
}

// unload writes what is held when that is much. Each time takes a timestamp that the
// records before the last one have left free; while there is none it waits.
func (f *folder) unload() error {
	if rows, bytes := f.reg.Held(); rows < heldRows && bytes < heldBytes || f.at+1 >= stamp(f.last) {
		return nil
	}
	if err := f.write(f.at + 1); err != nil {
		return err
	}
	f.txn.Discard()
	f.txn = f.v.db.NewTransactionAt(f.at, false)
	f.reg.Continue(f.txn)
	return nil
}

// finish makes the view stand at the last record folded.
func (f *folder) finish() error {
	if f.last == f.v.seq() {
		return nil
	}
	if err := f.settle(); err != nil {
		return err
	}
	if err := f.write(stamp(f.last)); err != nil {
		return err
	}
	return f.v.commit(f.v.db.NewTransactionAt(f.at, true), f.last, f.sum)
}

// write commits what is held at a timestamp, in as many transactions as it needs.
func (f *folder) write(at uint64) error {
	w := f.v.db.NewTransactionAt(f.at, true)
	defer func() { w.Discard() }()
	rows, bytes := 0, 0
	err := f.reg.Spill(func(key, val []byte) error {
		if rows, bytes = rows+1, bytes+len(key)+len(val); !f.v.fits(rows, bytes) {
			if err := w.CommitAt(at, nil); err != nil {
				return err
			}
			w = f.v.db.NewTransactionAt(f.at, true)
			rows, bytes = 1, len(key)+len(val)
		}
		if val == nil {
			return w.Delete(key)
		}
		return w.Set(key, val)
	})
	if err == nil {
		err = w.CommitAt(at, nil)
	}
	if err != nil {
		return fmt.Errorf("write the folded rows: %w", err)
	}
	f.at = at
	f.v.db.SetDiscardTs(at)
	return nil
}

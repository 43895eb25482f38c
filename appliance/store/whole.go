package store

import (
	"errors"
	"fmt"

	"github.com/dgraph-io/badger/v4"

	"tramxa/appliance/journal"
	"tramxa/appliance/lib/badblocks"
	"tramxa/appliance/lib/rowsum"
	"tramxa/appliance/register"
)

// sumKey is the row with the sum of all others. It comes after them, and it is the
// view's own: no station's, so in no checkpoint and no state.
var sumKey = []byte("\xff\xff\xff\xff\xff\xff\xff\xffsum")

// errDoubt says that badger met a block that it cannot read. It may be another
// database's; if it is this view's, what was read from it may not be all.
var errDoubt = errors.New("a block that cannot be read was met")

// doubt returns errDoubt unless the view is whole as far as anybody has noticed.
func (v *view) doubt() error {
	if badblocks.Met() != v.met.Load() {
		return errDoubt
	}
	return nil
}

// caught makes badger's panic over a block that it cannot decode an error. It is
// deferred.
func caught(err *error) {
	if p := recover(); p != nil {
		*err = fmt.Errorf("%w: %v", errBadView, p)
	}
}

// sumAt reads the sum of the rows that txn sees, which stand at seq.
func (v *view) sumAt(txn *badger.Txn, seq journal.Seq) (rowsum.Sum, error) {
	item, err := txn.Get(sumKey)
	if errors.Is(err, badger.ErrKeyNotFound) && seq == 0 {
		return rowsum.Sum{}, nil
	}
	if err != nil {
		return rowsum.Sum{}, fmt.Errorf("%w: the sum of its rows: %w", errBadView, err)
	}
	var sum rowsum.Sum
	var at uint64
	err = item.Value(func(val []byte) error { sum, at, err = rowsum.Parse(val); return err })
	if err == nil && at != uint64(seq) {
		err = fmt.Errorf("it is of %d, the rows stand at %d", at, seq)
	}
	if err != nil {
		return rowsum.Sum{}, fmt.Errorf("%w: the sum of its rows: %w", errBadView, err)
	}
	return sum, nil
}

// rows visits all rows of the register that txn sees, which stand at seq, in order.
// It ends with errBadView when these were not all.
func (v *view) rows(txn *badger.Txn, seq journal.Seq, station journal.Station, fn func(key, val []byte) error) (err error) {
	defer caught(&err)
	met := badblocks.Met()
	want, err := v.sumAt(txn, seq)
	if err != nil {
		return err
	}
	var got rowsum.Sum
	err = register.Rows(txn, station, func(key, val []byte) error {
		got.Add(key, val)
		return fn(key, val)
	})
	if err != nil {
		return err
	}
	if got != want {
		return fmt.Errorf("%w: it has %d rows, %d can be read", errBadView, want.Rows, got.Rows)
	}
	if err := v.indexes(); err != nil {
		return err
	}
	v.met.Store(met)
	return nil
}

// whole reads all rows of the committed view.
func (v *view) whole(station journal.Station) error {
	txn, seq, done := v.read()
	defer done()
	return v.rows(txn, seq, station, func(_, _ []byte) error { return nil })
}

// state is the hash of all rows that txn sees, which stand at seq.
func (v *view) state(txn *badger.Txn, seq journal.Seq, station journal.Station) (State, error) {
	h, rows, err := register.HashOf(func(row func(key, val []byte) error) error { return v.rows(txn, seq, station, row) })
	if err != nil {
		return State{}, fmt.Errorf("%w: %w", errBadView, err)
	}
	level, err := levelOf(txn, station)
	return State{Fold: level, Rows: rows, Hash: h}, err
}

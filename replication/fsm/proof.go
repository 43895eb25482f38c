package fsm

import (
	"errors"
	"fmt"
	"math"

	"github.com/dgraph-io/badger/v4"

	"tramxa/appliance/lib/badblocks"
	"tramxa/appliance/lib/rowsum"
)

// badger takes a block that it cannot read for the end of its table: rows are
// missing without a word, and a compaction writes a shorter table whose checksums
// are fine. So a sum of all replicated rows is moved with each of them, and every
// pass over all rows must meet it.

// tip is what the next transaction goes on from.
type tip struct {
	ledger ledgerEntry // newest
	rows   rowsum.Sum  // of all replicated rows after it, parts of a command included
}

// all visits every replicated row in key order. ErrDamaged when those were not all
// there are, or not as they were written; what fn made of them is worth nothing then.
func (v *View) all(fn func(key, value []byte) error) error {
	got, err := v.count(fn)
	if err != nil {
		return err
	}
	return meets(got, v.at.rows)
}

// count is the sum of the rows that can be read, each given to fn.
func (v *View) count(fn func(key, value []byte) error) (got rowsum.Sum, err error) {
	defer gaveUp(&err)
	for _, space := range []byte{spaceRegister, spaceState} {
		err = v.each([]byte{space}, true, func(key, value []byte) error {
			got.Add(key, value)
			return fn(key, value)
		})
		if err != nil {
			break
		}
	}
	return got, err
}

// gaveUp, deferred, makes an error of a panic of badger on a table it cannot read.
func gaveUp(err *error) {
	if p := recover(); p != nil {
		*err = fmt.Errorf("%w: badger gave up: %v", ErrDamaged, p)
	}
}

func nothing(_, _ []byte) error { return nil }

func meets(got, want rowsum.Sum) error {
	switch {
	case got.Rows != want.Rows:
		return fmt.Errorf("%w: %d rows can be read and there should be %d", ErrDamaged, got.Rows, want.Rows)
	case got != want:
		return fmt.Errorf("%w: rows are not as they were written", ErrDamaged)
	}
	return nil
}

// standing reads where a database stands and proves that all of it is there.
func standing(db *database) (a Applied, t tip, err error) {
	defer gaveUp(&err)
	txn := db.NewTransactionAt(math.MaxUint64, false)
	defer txn.Discard()
	if t.ledger, err = readLedger(txn); err != nil {
		return a, t, err
	}
	v := &View{txn: txn}
	a, _, err = row(v, nodeKey(nodeApplied), decodeApplied)
	if err == nil && t.ledger.at < a.at {
		err = fmt.Errorf("%w: applied row and ledger disagree", ErrDamaged)
	}
	if err != nil {
		return a, t, err
	}
	if t.rows, err = v.proven(db, t.ledger.at); err != nil {
		return a, t, err
	}
	a.rows = t.rows
	if t.ledger.at != a.at { // parts of a command are in, which readers must not see yet
		a.rows, err = countAt(db, a.at)
	}
	return a, t, err
}

func countAt(db *database, at uint64) (rowsum.Sum, error) {
	txn := db.NewTransactionAt(at, false)
	defer txn.Discard()
	return (&View{txn: txn}).count(nothing)
}

// proven counts the rows and compares with the sum of the newest transaction. A
// program before the sum has left none, or an old one: then the checksums of all
// tables have to do, and the count is the sum from now on.
func (v *View) proven(db *database, newest uint64) (got rowsum.Sum, err error) {
	b, ok, err := v.get(nodeKey(nodeRows))
	if err != nil {
		return got, fmt.Errorf("%w: %w", ErrDamaged, err)
	}
	var want rowsum.Sum
	var at uint64
	if ok {
		if want, at, err = rowsum.Parse(b); err != nil {
			return got, fmt.Errorf("%w: %w", ErrDamaged, err)
		}
	}
	met := badblocks.Met()
	if got, err = v.count(nothing); err != nil {
		return got, err
	}
	if newest == 0 && got.Rows > 0 {
		return got, fmt.Errorf("%w: there are rows and no trace of a transaction", ErrDamaged)
	}
	known := ok && at == newest
	if !known || badblocks.Met() != met {
		if err := checksums(db.DB); err != nil {
			return got, err
		}
	}
	if known {
		err = meets(got, want)
	}
	return got, err
}

// checksums reads those of all tables.
func checksums(db *badger.DB) (err error) {
	defer gaveUp(&err)
	if err := db.VerifyChecksum(); err != nil {
		return fmt.Errorf("%w: %w", ErrDamaged, err)
	}
	return nil
}

// blame stops the state machine when err says that its database is damaged: no
// answer, snapshot or copy is made of it any more.
func (f *FSM) blame(err error) error {
	if errors.Is(err, ErrDamaged) && !errors.Is(err, ErrStopped) {
		return f.stop(err)
	}
	return err
}

// suspect proves the whole state when badger has met a block that it cannot read
// since it had met so many: of this database, or of another one in the process.
func (f *FSM) suspect(met uint64) error {
	if badblocks.Met() == met {
		return nil
	}
	f.proving.Lock()
	defer f.proving.Unlock()
	now := badblocks.Met()
	if now == f.cleared {
		return f.damaged()
	}
	err := f.prove()
	if err == nil {
		f.cleared = now
	}
	return err
}

// Suspect proves the state when badger has met a block that it cannot read since the
// last call, in a compaction say. ErrStopped when rows are missing.
func (f *FSM) Suspect() error {
	f.proving.Lock()
	met := f.cleared
	f.proving.Unlock()
	return f.suspect(met)
}

// damaged returns why the state machine stopped when its database is damaged.
func (f *FSM) damaged() error {
	if err := f.Err(); errors.Is(err, ErrDamaged) {
		return err
	}
	return nil
}

// Prove reads the whole state. ErrStopped, and nothing is answered any more, when
// some of it cannot be read.
func (f *FSM) Prove() error {
	f.proving.Lock()
	defer f.proving.Unlock()
	return f.prove()
}

func (f *FSM) prove() error {
	if err := f.damaged(); err != nil {
		return err
	}
	p, err := f.pin()
	if err != nil {
		return err
	}
	defer p.release()
	if err = checksums(p.db.DB); err == nil {
		err = p.all(nothing)
	}
	return f.blame(err)
}

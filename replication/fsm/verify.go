package fsm

import (
	"errors"
	"fmt"
	"math"

	"tramxa/appliance/lib/badblocks"
	"tramxa/appliance/lib/kv"
	"tramxa/appliance/lib/rowsum"
	"tramxa/appliance/lib/stall"
	"tramxa/appliance/store/badgerext"
)

// Badger treats an unreadable block as the end of its table. Rows then go missing without an
// error, and a compaction writes a shorter table with valid checksums. So every write updates a
// sum of all replicated rows, and every full scan must match it.

// tip holds the newest transaction's number and row checksum, from which the next transaction continues.
type tip struct {
	ledger ledgerEntry // newest
	rows   rowsum.Sum  // sum of all replicated rows, including those of a partly applied command
}

// all calls fn for every replicated row in key order. It returns ErrDamaged if rows are missing
// or corrupt; the caller must then discard fn's results.
func (v *View) all(fn func(key, value []byte) error) error {
	got, err := v.count(fn)
	if err != nil {
		return err
	}
	return compareSums(got, v.at.rows)
}

// count calls fn for every readable replicated row and returns the rows' count and checksum.
func (v *View) count(fn func(key, value []byte) error) (got rowsum.Sum, err error) {
	defer recoverDamage(&err)
	for _, space := range []byte{spaceRegister, spaceState} {
		err = v.each([]byte{space}, true, func(key, value []byte) error {
			got.Add(key, value)
			v.progress.Step()
			return fn(key, value)
		})
		if err != nil {
			break
		}
	}
	return got, err
}

// recoverDamage, when deferred, converts a badger panic on an unreadable table into ErrDamaged.
func recoverDamage(err *error) {
	if p := recover(); p != nil {
		*err = fmt.Errorf("%w: badger panicked: %v", ErrDamaged, p)
	}
}

func skipRow(_, _ []byte) error { return nil }

func compareSums(got, want rowsum.Sum) error {
	switch {
	case got.Rows != want.Rows:
		return fmt.Errorf("%w: read %d rows, want %d", ErrDamaged, got.Rows, want.Rows)
	case got != want:
		return fmt.Errorf("%w: row checksum mismatch", ErrDamaged)
	}
	return nil
}

// loadPosition reads a database's last applied command and last transaction, and verifies that no
// transaction or row is missing. After a clean stop between two commands, it trusts the stored sum of the rows.
func loadPosition(db *database, progress *stall.Meter, clean bool) (a AppliedPosition, t tip, err error) {
	defer recoverDamage(&err)
	txn := kv.Begin(db.DB, math.MaxUint64, false)
	defer txn.Discard()
	if t.ledger, err = readTxnHistory(txn); err != nil {
		return a, t, err
	}
	v := &View{txn: txn, progress: progress}
	a, _, err = row(v, nodeKey(nodeApplied), decodeApplied)
	if err == nil && t.ledger.at < a.at {
		err = fmt.Errorf("%w: the last applied command does not match the transaction history", ErrDamaged)
	}
	if err != nil {
		return a, t, err
	}
	if t.rows, err = v.verifyRows(db, t.ledger.at, clean && t.ledger.at == a.at); err != nil {
		return a, t, err
	}
	a.rows = t.rows
	if t.ledger.at != a.at { // a command is partly applied, and readers must not see it yet
		a.rows, err = countAt(db, a.at, progress)
	}
	return a, t, err
}

func countAt(db *database, at uint64, progress *stall.Meter) (rowsum.Sum, error) {
	txn := kv.Begin(db.DB, at, false)
	defer txn.Discard()
	return (&View{txn: txn, progress: progress}).count(skipRow)
}

// verifyRows compares the checksum of all rows with the one stored by the newest transaction. Older
// versions stored none, or a stale one. In that case verifyRows checks only badger's table checksums,
// and the computed checksum is used from then on. If trust is set, a current stored checksum is returned without a scan.
func (v *View) verifyRows(db *database, newest uint64, trust bool) (got rowsum.Sum, err error) {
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
	known := ok && at == newest
	if known && trust {
		return want, nil
	}
	met := badblocks.Count()
	if got, err = v.count(skipRow); err != nil {
		return got, err
	}
	if newest == 0 && got.Rows > 0 {
		return got, fmt.Errorf("%w: the database has rows but no transaction history", ErrDamaged)
	}
	if !known || badblocks.Count() != met {
		if err := verifyChecksums(db.DB, v.progress); err != nil {
			return got, err
		}
	}
	if known {
		err = compareSums(got, want)
	}
	return got, err
}

func verifyChecksums(db kv.DB, progress *stall.Meter) (err error) {
	defer recoverDamage(&err)
	if err := badgerext.VerifyBlocks(db, progress.Step); err != nil {
		return fmt.Errorf("%w: %w", ErrDamaged, err)
	}
	return nil
}

// stopIfDamaged stops the state machine if err is ErrDamaged, so that no response, snapshot or
// backup is made from a damaged database.
func (f *FSM) stopIfDamaged(err error) error {
	if errors.Is(err, ErrDamaged) && !errors.Is(err, ErrStopped) {
		return f.stop(err)
	}
	return err
}

// verifyIfBadBlocks verifies the whole state if the process-wide count of badger's unreadable blocks
// differs from met, an earlier value of that count.
func (f *FSM) verifyIfBadBlocks(met uint64) error {
	if badblocks.Count() == met {
		return nil
	}
	f.verifying.Lock()
	defer f.verifying.Unlock()
	now := badblocks.Count()
	if now == f.cleared {
		return f.damaged()
	}
	err := f.verify()
	if err == nil {
		f.cleared = now
	}
	return err
}

// CheckBadBlocks verifies the whole state if badger has hit an unreadable block since the last
// call, for example in a compaction. It returns ErrStopped if rows are missing.
func (f *FSM) CheckBadBlocks() error {
	f.verifying.Lock()
	met := f.cleared
	f.verifying.Unlock()
	return f.verifyIfBadBlocks(met)
}

func (f *FSM) damaged() error {
	if err := f.Err(); errors.Is(err, ErrDamaged) {
		return err
	}
	return nil
}

// Verify reads and verifies the whole state. If the state is damaged, it stops the state
// machine and returns ErrStopped.
func (f *FSM) Verify() error {
	f.verifying.Lock()
	defer f.verifying.Unlock()
	return f.verify()
}

func (f *FSM) verify() error {
	if err := f.damaged(); err != nil {
		return err
	}
	p, err := f.pin()
	if err != nil {
		return err
	}
	defer p.release()
	if err = verifyChecksums(p.db.DB, f.o.Progress); err == nil {
		err = p.all(skipRow)
	}
	return f.stopIfDamaged(err)
}

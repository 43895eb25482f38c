package fsm

import (
	"tramxa/appliance/lib/badblocks"
	"tramxa/appliance/lib/kv"
	"tramxa/appliance/lib/rowsum"
)

// writeTxn is a write transaction of the state machine. Its View includes its own writes and those of
// earlier transactions of the current command.
type writeTxn struct {
	View
	f         *FSM
	index     uint64 // of the entry being applied
	alone     bool   // the entry is the first in the transaction, so it may be split
	ts        uint64
	rows      rowsum.Sum // sum of all replicated rows, including this transaction's changes
	badBlocks uint64     // count of unreadable blocks when the transaction began
}

// begin starts a transaction that reads at the newest timestamp, including partly applied commands.
func (f *FSM) begin() *writeTxn {
	ts := max(f.ledger.at, f.Applied().at)
	return &writeTxn{View: View{txn: kv.Begin(f.db.DB, ts, true), at: f.Applied(), batchCache: f.batchCache}, f: f, ts: ts, rows: f.rows, badBlocks: badblocks.Count()}
}

func (w *writeTxn) discard() { w.txn.Discard() }

// set writes a row. Badger retains both slices until the commit.
func (w *writeTxn) set(key, value []byte) error {
	if key[0] == spaceState {
		was, ok, err := w.get(key)
		if err != nil {
			return err
		}
		if ok {
			w.rows.Remove(key, was)
		}
		w.rows.Add(key, value)
	}
	return w.txn.Set(key, value)
}

func (w *writeTxn) drop(key []byte) error {
	was, ok, err := w.get(key)
	if err != nil || !ok {
		return err
	}
	w.rows.Remove(key, was)
	return w.txn.Delete(key)
}

// complete commits the transaction and records a as applied.
func (w *writeTxn) complete(a AppliedPosition) error {
	w.ts = max(w.ts+1, a.Index<<partBits)
	a.at, a.rows = w.ts, w.rows
	if err := w.set(nodeKey(nodeApplied), a.encode()); err != nil {
		return err
	}
	if err := w.write(); err != nil {
		return err
	}
	w.f.mu.Lock()
	w.f.applied = a
	w.f.mu.Unlock()
	w.f.db.advance(a.at)
	return nil
}

// commitPart commits the transaction without marking the current command as applied.
func (w *writeTxn) commitPart() error {
	w.f.o.Progress.Step()
	w.ts++
	return w.write()
}

// write commits the transaction, unless an unreadable block may have hidden rows from it.
func (w *writeTxn) write() error {
	if err := w.f.verifyIfBadBlocks(w.badBlocks); err != nil {
		return err
	}
	last := w.f.ledger
	next := ledgerEntry{number: last.number + 1, at: w.ts, before: last.at}
	if err := w.set(next.key(), next.encode()); err != nil {
		return err
	}
	if err := w.set(nodeKey(nodeRows), w.rows.Encode(w.ts)); err != nil {
		return err
	}
	if err := w.txn.CommitAt(w.ts, nil); err != nil {
		return err
	}
	w.f.ledger, w.f.rows = next, w.rows
	return nil
}

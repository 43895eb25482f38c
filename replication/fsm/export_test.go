package fsm

import (
	"encoding/binary"
	"errors"
	"fmt"
	"hash/crc32"
	"io"

	"github.com/hashicorp/raft"

	"tramxa/appliance/journal"
	"tramxa/appliance/register"
)

// Transactions returns how many transactions the database has seen.
func (f *FSM) Transactions() uint64 { return f.ledger.number }

// Folded returns how often a record of a batch was folded.
func (f *FSM) Folded() uint64 { return f.folded }

// Unpacked returns how many decoded batches are in the cache.
func (f *FSM) Unpacked() int { return len(f.batchCache.last) }

// SmallParts limits a transaction to the given number of register rows.
func (f *FSM) SmallParts(rows int64) { f.o.part = rows }

// ApplyPart applies the next transaction of a command and stops there.
func (f *FSM) ApplyPart(l *raft.Log) error {
	_, finished, err := f.applyPart(l)
	if err == nil && finished {
		err = errors.New("that was the last part")
	}
	return err
}

// Dry folds a batch, with or without the row sum, and discards the result.
func (f *FSM) Dry(b []byte, summed bool) error {
	w := f.begin()
	defer w.discard()
	o, err := w.validate(b, nil)
	if err != nil || o.result.Outcome != Accepted {
		return fmt.Errorf("%v: %w", o.result.Outcome, err)
	}
	tx := register.Begin(w.txn, o.station.Station)
	tx.OmitSearchRows()
	if summed {
		tx.TrackChecksum(&w.rows)
	}
	_, err = w.fold(tx, o)
	return err
}

// DropLedgerEntry deletes the ledger entry of one transaction.
func (f *FSM) DropLedgerEntry(number uint64) error {
	w := f.begin()
	defer w.discard()
	if err := w.txn.Delete(ledgerEntry{number: number}.key()); err != nil {
		return err
	}
	return w.txn.CommitAt(w.ts+1, nil)
}

// Seal adds the checksum of a command.
func Seal(b []byte) []byte {
	b = append([]byte(nil), b...)
	return binary.BigEndian.AppendUint32(b, crc32.Checksum(b, castagnoli))
}

// ReadSnapshot reads a snapshot stream row by row.
func ReadSnapshot(r io.Reader, row func(key, value []byte) error) error {
	_, err := readSnapshot(r, row)
	return err
}

// DropStationRow deletes a station's row without updating the row sum. Only a scan of all rows finds that.
func (f *FSM) DropStationRow(s journal.Station) error {
	w := f.begin()
	defer w.discard()
	if err := w.txn.Delete(stationKey(s)); err != nil {
		return err
	}
	return w.complete(f.Applied())
}

package fsm

import (
	"encoding/binary"
	"fmt"

	"tramxa/appliance/journal"
	"tramxa/appliance/lib/kv"
	"tramxa/appliance/lib/rowsum"
	"tramxa/appliance/lib/tuple"
)

// AppliedPosition identifies the last raft command that the state machine has applied.
type AppliedPosition struct {
	Index, Term uint64
	at          uint64 // badger timestamp of the transaction that completed it

	rows rowsum.Sum // sum of all replicated rows after it, which a full scan must match
}

// partBits is the shift from a raft index to a badger timestamp. The transaction that completes
// a command commits at index<<partBits or later. The timestamps up to the next index are for
// the parts of a command that needs several transactions, and for their retries after a crash.
// Readers use the timestamp in the applied row, so they never see a partial command.
const partBits = 12

func (a AppliedPosition) encode() []byte {
	var w tuple.Writer
	w.Uint(a.Index)
	w.Uint(a.Term)
	w.Uint(a.at)
	return w.Tuple()
}

func decodeApplied(b []byte) (AppliedPosition, error) {
	r := tuple.NewReader(b)
	a := AppliedPosition{Index: r.Uint(tuple.MaxInt >> partBits), Term: r.Uint(tuple.MaxInt), at: r.Uint(tuple.MaxInt)}
	return a, r.Close()
}

// progress is the stored position of a command that is applied in several transactions.
type progress struct {
	Index       uint64
	Quarantined uint64 // records quarantined by the completed parts

	// For RaiseFoldVersion: the station whose register is being rebuilt, and the phase reached.
	Station journal.Station
	Phase   phase
}

func (p progress) encode() []byte {
	var w tuple.Writer
	w.Uint(p.Index)
	w.Uint(p.Quarantined)
	w.Uint(uint64(p.Station))
	w.Uint(uint64(p.Phase))
	return w.Tuple()
}

func decodeProgress(b []byte) (progress, error) {
	r := tuple.NewReader(b)
	p := progress{Index: r.Uint(tuple.MaxInt), Quarantined: r.Uint(tuple.MaxInt), Station: readStation(r), Phase: phase(r.Uint(uint64(phaseUnindex)))}
	return p, r.Close()
}

// txnHistorySize is the size of the transaction history, a ring buffer that detects lost transactions.
// Badger silently drops everything after a flipped bit in a write-ahead file, while a newer file may
// survive. So each transaction writes its number, its timestamp and the previous timestamp to the
// history, in which a lost one leaves an old number. The history has more entries than a write-ahead
// file has transactions of ordinary size.
const txnHistorySize = 1 << 16

type ledgerEntry struct{ number, at, before uint64 }

func (l ledgerEntry) encode() []byte {
	b := make([]byte, 0, 24)
	return be64(be64(be64(b, l.number), l.at), l.before)
}

func decodeLedger(b []byte) (ledgerEntry, error) {
	if len(b) != 24 {
		return ledgerEntry{}, fmt.Errorf("transaction history entry has an invalid length of %d bytes", len(b))
	}
	return ledgerEntry{binary.BigEndian.Uint64(b), binary.BigEndian.Uint64(b[8:]), binary.BigEndian.Uint64(b[16:])}, nil
}

func (l ledgerEntry) key() []byte { return ledgerKey(uint16(l.number % txnHistorySize)) }

// readTxnHistory returns the newest entry of the transaction history after checking that no earlier one
// is missing. It returns the zero entry for an empty database.
func readTxnHistory(txn kv.Txn) (ledgerEntry, error) {
	slots := map[uint64]ledgerEntry{}
	var newest ledgerEntry
	v := View{txn: txn}
	err := v.each(nodeKey(nodeLedger), true, func(_, value []byte) error {
		l, err := decodeLedger(value)
		slots[l.number] = l
		if l.number > newest.number {
			newest = l
		}
		return err
	})
	if err != nil {
		return newest, err
	}
	for l := newest; l.number > 1 && newest.number-l.number < txnHistorySize-1; {
		prev, ok := slots[l.number-1]
		if !ok || prev.at != l.before {
			return newest, fmt.Errorf("%w: transaction %d of %d is missing", ErrDamaged, l.number-1, newest.number)
		}
		l = prev
	}
	return newest, nil
}

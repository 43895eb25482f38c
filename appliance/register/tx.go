package register

import (
	"math"

	"tramxa/appliance/journal"
	"tramxa/appliance/lib/kv"
	"tramxa/appliance/lib/rowsum"
	"tramxa/appliance/population"
)

// Tx applies journal records to one station's register within a badger transaction that the
// caller opens and commits. It buffers all writes until Flush. It is not safe for concurrent
// use, and a transaction must have at most one Tx per station.
type Tx struct {
	view *View
	book *book
}

// Begin returns a Tx for a station's register in txn. Its active data level is MaxLevel.
func Begin(txn kv.Txn, station journal.Station) *Tx {
	b := &book{rows: newRows(txn, station), inForce: maxLevel}
	b.cache.vals = make(map[string][]byte)
	return &Tx{view: &View{book: b}, book: b}
}

// SetLevel sets the active data level, which must not exceed MaxLevel. Records above it are
// stored as pending.
func (t *Tx) SetLevel(level uint8) { t.book.inForce = level }

// Reserve sizes t's buffers for the given number of rows, which saves growing them. It must be called
// before any record is applied.
func (t *Tx) Reserve(rows int) {
	t.book.overlay = make(map[string]change, rows)
	t.book.cache.vals = make(map[string][]byte, rows/2)
}

// View returns a view that includes all records applied so far. It always returns the same
// View, which shares its Err with t.
func (t *Tx) View() *View { return t.view }

// Err returns the first error encountered by a method that has no error result.
func (t *Tx) Err() error { return t.view.err }

// Applied returns the sequence number of the last applied record, or 0.
func (t *Tx) Applied() journal.Seq { return t.view.Applied() }

// NextSerial returns the next unused serial number for the id prefix m, or 0 if none is left.
// Serials in annulled entries count as used.
func (t *Tx) NextSerial(m population.Mint) uint32 {
	high, err := t.book.highest(m)
	t.view.setErr(err)
	if err != nil || high == math.MaxUint32 {
		return 0
	}
	return high + 1
}

// LookupKey returns the sequence numbers of the entries written by the command with the given
// idempotency key. ok is false for an unknown key and for (0, 0).
func (t *Tx) LookupKey(device uint32, seq uint64) (seqs []uint64, ok bool) {
	return t.view.LookupKey(device, seq)
}

// Savepoint marks the state that Rollback restores. Savepoints can be nested.
func (t *Tx) Savepoint() {
	t.foldTouched()
	t.book.savepoint()
}

// foldTouched recomputes the stale entities. Flush and Err report any error.
func (t *Tx) foldTouched() { t.view.setErr(t.book.ready(nil)) }

// Rollback discards all changes since the latest savepoint and closes it. It returns ErrNested
// if no savepoint is open.
func (t *Tx) Rollback() error {
	t.book.decoded, t.book.duplicates.index = nil, nil
	t.book.territory, t.book.moved = nil, nil
	t.book.clearTouched()
	return t.book.rollback()
}

// Release closes the latest savepoint and keeps its changes. It returns ErrNested if no
// savepoint is open.
func (t *Tx) Release() error { return t.book.release() }

// TrackChecksum makes each later Flush update the checksum sum with the rows that it writes. After a
// failed Flush, sum is invalid.
func (t *Tx) TrackChecksum(sum *rowsum.Sum) { t.book.sum = sum }

// Size returns the number of rows, and the bytes of keys and values, that Flush would write
// now. They must stay below badger.DB.MaxBatchCount and MaxBatchSize. A single record always
// fits if the memtable is 8 MiB.
func (t *Tx) Size() (rows, bytes int) {
	t.foldTouched()
	return len(t.book.overlay), t.book.bytes
}

// Flush writes the buffered rows to the badger transaction. The Tx remains usable. Flush
// returns ErrNested if a savepoint is open. After any error, such as badger.ErrTxnTooBig, the
// transaction must be discarded.
func (t *Tx) Flush() error {
	t.foldTouched()
	return t.Spill(func(key, val []byte) error {
		if val == nil {
			return t.book.txn.Delete(key)
		}
		return t.book.txn.Set(key, val)
	})
}

// highest returns the highest serial number used with the id prefix m.
func (b *book) highest(m population.Mint) (uint32, error) {
	v, err := b.get(b.serial(m))
	if err != nil || v == nil {
		return 0, err
	}
	r := reader{b: v}
	n := r.uint()
	return uint32(n), r.close("serial")
}

// markSerialsUsed raises the highest stored serial of each mint to cover the ids in refs.
func (b *book) markSerialsUsed(refs []population.Ref) error {
	high := make(map[population.Mint]uint32, 1)
	for _, ref := range refs {
		switch ref.Type {
		case population.TypePerson, population.TypeHousehold, population.TypeArea,
			population.TypeHealth, population.TypeUpkeep, population.TypeHandover:
			high[ref.ID.Mint()] = max(high[ref.ID.Mint()], ref.ID.Serial())
		}
	}
	for m, n := range high { // each mint has its own row, so map order does not matter
		was, err := b.highest(m)
		if err != nil {
			return err
		}
		if n > was {
			w := writer{}
			w.uint(uint64(n))
			b.set(b.serial(m), w.b)
		}
	}
	return nil
}

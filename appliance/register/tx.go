package register

import (
	"math"

	"github.com/dgraph-io/badger/v4"

	"tramxa/appliance/journal"
	"tramxa/appliance/lib/rowsum"
	"tramxa/appliance/population"
)

// Tx moves the register of one station by records, inside one badger
// transaction that somebody else opened and commits. Nothing reaches that
// transaction before Flush. One goroutine uses it, and no other Tx of the same
// station is in use on the same transaction.
type Tx struct {
	view *View
	book *book
}

// Begin starts on a transaction, with all levels that this program folds in force. It
// never fails: a first read that does is reported by Apply, Flush and Err.
func Begin(txn *badger.Txn, station journal.Station) *Tx {
	b := &book{rows: newRows(txn, station), inForce: newest}
	b.met.vals = make(map[string][]byte)
	return &Tx{view: &View{book: b}, book: b}
}

// InForce sets the level in force: records above it are kept as pending. It is at most
// Newest.
func (t *Tx) InForce(level uint8) { t.book.inForce = level }

// View reads the register with everything applied so far in it. It is the same
// View each time, and its Err is the Tx's.
func (t *Tx) View() *View { return t.view }

// Err returns the first error that a method without an error result met.
func (t *Tx) Err() error { return t.view.err }

// Applied returns the sequence of the newest record applied, 0 when none.
func (t *Tx) Applied() journal.Seq { return t.view.Applied() }

// NextSerial returns the next serial to mint under m: one above the highest
// that any applied entry names, whether it is still live or not, so that none
// is given twice. It is 0 when all are used up.
func (t *Tx) NextSerial(m population.Mint) uint32 {
	high, err := t.book.highest(m)
	t.view.stick(err)
	if err != nil || high == math.MaxUint32 {
		return 0
	}
	return high + 1
}

// Repeat tells which entries a command key was answered with; ok is false for
// a key never seen. The key (0, 0) is none and is never found.
func (t *Tx) Repeat(device uint32, seq uint64) (seqs []uint64, ok bool) {
	return t.view.Repeat(device, seq)
}

// Savepoint marks the place Rollback goes back to. Savepoints nest.
func (t *Tx) Savepoint() {
	t.settle()
	t.book.savepoint()
}

// settle folds what was applied and not read yet. What fails is met by Flush and
// Err.
func (t *Tx) settle() { t.view.stick(t.book.ready(nil)) }

// Rollback takes back all that was applied since the newest savepoint, and
// ends that savepoint. It leaves no trace. The error is ErrNested.
func (t *Tx) Rollback() error {
	t.book.decoded, t.book.duplicates.index = nil, nil
	t.book.territory = nil
	t.book.forget()
	return t.book.rollback()
}

// Release ends the newest savepoint and keeps what was applied since. The
// error is ErrNested.
func (t *Tx) Release() error { return t.book.release() }

// Count lets every Flush from now on move sum by the rows that it writes. After a
// Flush that failed sum is worth nothing.
func (t *Tx) Count(sum *rowsum.Sum) { t.book.sum = sum }

// Size tells how much Flush would write now: rows, and bytes of keys and
// values. A transaction takes less than badger.DB.MaxBatchCount rows and
// MaxBatchSize bytes; one record alone always fits an 8 MiB memtable.
func (t *Tx) Size() (rows, bytes int) {
	t.settle()
	return len(t.book.over), t.book.bytes
}

// Flush writes to the transaction what was applied; before it the transaction
// holds nothing of it, and after it the Tx may go on. After an error
// (badger.ErrTxnTooBig among them) the transaction must be discarded. With a
// savepoint open it is ErrNested.
func (t *Tx) Flush() error {
	t.settle()
	return t.Spill(func(key, val []byte) error {
		if val == nil {
			return t.book.txn.Delete(key)
		}
		return t.book.txn.Set(key, val)
	})
}

// highest reads the highest serial seen under a mint.
func (b *book) highest(m population.Mint) (uint32, error) {
	v, err := b.get(b.serial(m))
	if err != nil || v == nil {
		return 0, err
	}
	r := reader{b: v}
	n := r.uint()
	return uint32(n), r.close("serial")
}

// note remembers the serials of the entities of an entry as used, be it only by what
// stands beside them.
func (b *book) note(refs []population.Ref) error {
	high := make(map[population.Mint]uint32, 1)
	for _, ref := range refs {
		switch ref.Type {
		case population.TypePerson, population.TypeHousehold, population.TypeArea,
			population.TypeHealth, population.TypeUpkeep, population.TypeHandover:
			high[ref.ID.Mint()] = max(high[ref.ID.Mint()], ref.ID.Serial())
		}
	}
	for m, n := range high { // rows of different mints: the order makes no difference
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

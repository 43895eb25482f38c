package facts_test

import (
	"cmp"
	"testing"

	"github.com/dgraph-io/badger/v4"

	"tramxa/appliance/journal"
	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/appliance/synthetic/muddletest"
)

const mint = population.Mint(3)

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

// book is an in-memory register.
type book struct {
	t     testing.TB
	db    *badger.DB
	level uint8 // the active data level; 0 is the highest
}

func newBook(t testing.TB) *book {
	db := must(badger.OpenManaged(badger.DefaultOptions("").WithInMemory(true).WithLogger(nil).
		WithMemTableSize(16 << 20).WithNumMemtables(2).WithNumCompactors(2).WithMetricsEnabled(false)))
	t.Cleanup(func() { must(0, db.Close()) })
	return &book{t: t, db: db}
}

// muddled returns a register with the given number of months.
func muddled(t testing.TB, seed uint64, households, months int) (*book, *muddletest.Muddle) {
	b, m := newBook(t), muddletest.New(seed, mint, households)
	b.write(m.Opening()...)
	for i := range population.Period(months) {
		b.write(m.Month(muddletest.Start+i, 20)...)
	}
	return b, m
}

// apply applies entries in a new transaction.
func (b *book) apply(entries ...population.Entry) (*badger.Txn, *register.Tx) {
	txn := b.db.NewTransactionAt(^uint64(0)>>1, true)
	tx := register.Begin(txn, 7)
	tx.SetLevel(cmp.Or(b.level, register.MaxLevel()))
	for _, e := range entries {
		kind, version, body, err := population.EncodeBody(mint, e)
		if err != nil {
			b.t.Fatalf("%T: %v", e, err)
		}
		must(tx.Apply(mint, journal.Record{Seq: tx.Applied() + 1, Head: journal.Envelope{Kind: uint16(kind), Version: version}.Append(nil), Body: body}))
	}
	return txn, tx
}

func (b *book) write(entries ...population.Entry) {
	txn, tx := b.apply(entries...)
	must(0, tx.Flush())
	must(0, txn.CommitAt(uint64(tx.Applied())+1, nil))
}

// view returns a view of the records written so far. It stays valid until the test ends.
func (b *book) view() *register.View {
	now := b.db.NewTransactionAt(^uint64(0)>>1, false)
	defer now.Discard()
	txn := b.db.NewTransactionAt(register.NewView(now, 7).NewestSeq()+1, false)
	b.t.Cleanup(txn.Discard)
	return register.NewView(txn, 7)
}

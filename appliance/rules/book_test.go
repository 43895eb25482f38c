package rules_test

import (
	"errors"
	"testing"

	"github.com/dgraph-io/badger/v4"

	"tramxa/appliance/journal"
	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/appliance/rules"
)

var _ rules.View = (*register.View)(nil)

const mint = population.Mint(7)

// book is an in-memory register.
type book struct {
	t   *testing.T
	tx  *register.Tx
	seq journal.Seq
}

func newDB(t *testing.T) *badger.DB {
	t.Helper()
	db, err := badger.OpenManaged(badger.DefaultOptions("").WithInMemory(true).WithLogger(nil))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := db.Close(); err != nil {
			t.Error(err)
		}
	})
	return db
}

func newBook(t *testing.T, db *badger.DB) *book {
	t.Helper()
	txn := db.NewTransactionAt(1, true)
	t.Cleanup(txn.Discard)
	return &book{t: t, tx: register.Begin(txn, 1)}
}

// write folds an entry and returns its findings. It rolls back unless keep returns true.
func (b *book) write(now rules.StationDate, e population.Entry, keep func([]rules.Finding) bool) []rules.Finding {
	b.t.Helper()
	v := b.tx.View()
	before, end := b.seq, b.tx.Rollback
	b.tx.Savepoint()
	for _, l := range rules.Backdate(v, []population.Entry{e}) {
		if err := b.apply(register.Backdating(l)); err != nil {
			b.t.Fatal(err)
		}
	}
	x := rules.Validate(v, now, e)
	fs, kept := x.Findings(), false
	if !x.Stopped() {
		if err := b.apply(e); err == nil {
			fs = x.Finish(v, uint64(b.seq))
			kept = keep(fs)
		} else if !rules.AnyHard(fs) {
			b.t.Fatalf("an entry that cannot be written passes: %v", err)
		}
	}
	if kept {
		end = b.tx.Release
	} else {
		b.seq = before
	}
	if err := errors.Join(v.Err(), end()); err != nil {
		b.t.Fatal(err)
	}
	return fs
}

// apply folds e as the next record. It returns an error if e cannot be encoded.
func (b *book) apply(e population.Entry) error {
	b.t.Helper()
	kind, version, body, err := population.EncodeBody(mint, e)
	if err != nil {
		return err
	}
	b.seq++
	env := journal.Envelope{Kind: uint16(kind), Version: version}
	out, err := b.tx.Apply(mint, journal.Record{Seq: b.seq, Head: env.Append(nil), Body: body})
	if err != nil || out.Quarantined {
		b.t.Fatalf("Apply: got %v, %v, want a folded record", out.Reason, err)
	}
	return nil
}

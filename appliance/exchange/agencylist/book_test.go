package agencylist_test

import (
	"testing"

	"github.com/dgraph-io/badger/v4"

	"tramxa/appliance/journal"
	"tramxa/appliance/population"
	"tramxa/appliance/register"
)

const (
	mint    = population.Mint(3)
	station = journal.Station(1)
)

// book is a register on disk with entries applied.
type book struct {
	t  testing.TB
	db *badger.DB
}

func newBook(t testing.TB, entries ...population.Entry) *book {
	t.Helper()
	db, err := badger.OpenManaged(badger.DefaultOptions(t.TempDir()).WithLogger(nil).WithMemTableSize(8 << 20).WithNumMemtables(2).
		WithNumCompactors(2).WithValueLogFileSize(16 << 20).WithMetricsEnabled(false))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := db.Close(); err != nil {
			t.Error(err)
		}
	})
	b := &book{t, db}
	b.write(entries...)
	return b
}

// write applies entries, in transactions of bounded size.
func (b *book) write(entries ...population.Entry) {
	b.t.Helper()
	for len(entries) > 0 {
		txn := b.db.NewTransactionAt(^uint64(0)>>1, true)
		tx := register.Begin(txn, station)
		for len(entries) > 0 {
			kind, version, body, err := population.EncodeBody(mint, entries[0])
			if err != nil {
				b.t.Fatalf("%T: %v", entries[0], err)
			}
			head := journal.Envelope{Kind: uint16(kind), Version: version}.Append(nil)
			if _, err := tx.Apply(mint, journal.Record{Seq: tx.Applied() + 1, Head: head, Body: body}); err != nil {
				b.t.Fatal(err)
			}
			entries = entries[1:]
			if rows, bytes := tx.Size(); int64(rows) > b.db.MaxBatchCount()/4 || int64(bytes) > b.db.MaxBatchSize()/4 {
				break
			}
		}
		if err := tx.Flush(); err != nil {
			b.t.Fatal(err)
		}
		if err := txn.CommitAt(uint64(tx.Applied())+1, nil); err != nil {
			b.t.Fatal(err)
		}
	}
}

func (b *book) view(fn func(*register.View)) {
	b.t.Helper()
	txn := b.db.NewTransactionAt(^uint64(0)>>1, false)
	defer txn.Discard()
	v := register.NewView(txn, station)
	fn(v)
	if err := v.Err(); err != nil {
		b.t.Fatal(err)
	}
}

func id(serial uint32) population.ID { return population.NewID(mint, serial) }

func day(s string) population.Date {
	d, err := population.ParseDate(s)
	if err != nil {
		panic(err)
	}
	return d
}

// house returns the entry for a household whose first member is its head.
func house(serial, number uint32, members ...population.Member) population.Entry {
	return population.HouseholdOpened{ID: id(serial), Type: population.KindFamily, Area: id(900), Number: population.HouseholdNumber{Number: number},
		Address: "12 Hùng Vương", Date: day("2026-01-01"), Period: population.PeriodOf(day("2026-01-01")), Members: members}
}

func area() population.Entry {
	return population.AreaDefined{ID: id(900), Number: 3, Hamlet: "Làng Kép", Collaborator: 3, Unit: 1234}
}

func member(serial uint32, sex population.Sex, name, born string) population.Member {
	m := population.Member{ID: id(serial), Relation: population.RelOther}
	m.Name, m.Sex, m.Born = name, sex, day(born)
	return m
}

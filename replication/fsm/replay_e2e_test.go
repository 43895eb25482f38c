//go:build e2e

package fsm_test

import (
	"fmt"
	"testing"

	"github.com/dgraph-io/badger/v4"

	"tramxa/appliance/journal"
	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/replication/fsm"
	"tramxa/replication/replicationtest"
)

// TestLargestBatch applies a batch at the size limits, which needs several transactions. The
// register must equal the station's, even if the node stops between them.
func TestLargestBatch(t *testing.T) {
	s := replicationtest.NewStation(7, 1)
	if err := s.AppendSynthetic(1); err != nil {
		t.Fatal(err)
	}
	area := population.NewID(population.Mint(s.Origin.Mint), 1)
	serial := uint32(1)
	mint := func() population.ID {
		serial++
		return population.NewID(population.Mint(s.Origin.Mint), serial)
	}
	for n := range 1999 {
		h := population.HouseholdOpened{ID: mint(), Type: population.KindFamily, Area: area,
			Number: population.HouseholdNumber{Number: uint32(n + 1)}, Date: population.Date{Year: 2026, Month: 1, Day: 1}, Period: population.MonthPeriod(2026, 1)}
		for k := range 6 {
			h.Members = append(h.Members, population.Member{ID: mint(), Relation: population.RelOther,
				Facts: population.Facts{Name: fmt.Sprintf("Nguyễn %c%c %c%c", 'A'+n%26, 'a'+k, 'A'+n/26%26, 'a'+n/676), Born: population.Date{Year: uint16(1930 + n%90), Month: uint8(k + 1), Day: uint8(n/90 + 1)}}})
		}
		if err := s.Write(h); err != nil {
			t.Fatal(err)
		}
	}
	b, last, err := s.Batch(0, 1, 2000)
	if err != nil || last != 2000 {
		t.Fatalf("batch up to %d: %v", last, err)
	}
	dir := t.TempDir()
	m := open(t, dir)
	m.register(s)
	whole := m.entry(fsm.SubmitBatch{Batch: b})
	before, transactions := m.Applied(), m.Transactions()
	if err := m.ApplyPart(whole); err != nil {
		t.Fatal(err)
	}
	if m.Applied() != before || m.station(7).Lane[0].Seq != 0 {
		t.Fatal("part of a batch became visible")
	}
	if err := m.Close(); err != nil {
		t.Fatal(err)
	}
	if m = open(t, dir); m.Damage() != nil {
		t.Fatal(m.Damage())
	}
	if v, ok := m.Apply(whole).(fsm.Result); !ok || v.Outcome != fsm.Accepted || m.station(7).Lane[0].Seq != 2000 {
		t.Fatalf("%+v", v)
	}
	if n := m.Transactions() - transactions; n < 3 {
		t.Fatalf("%d transactions: the batch was too small to need several", n)
	}
	var want journal.Hash
	err = s.Fold(2000, func(txn *badger.Txn) (err error) { want, _, err = register.Hash(txn, 7); return err })
	if err != nil || m.registerHash(7) != want {
		t.Fatalf("the register is not the fold of the journal: %v", err)
	}
}

func (m *machine) registerHash(n journal.Station) (h journal.Hash) {
	m.t.Helper()
	err := m.View(func(v *fsm.View) (err error) { h, err = v.RegisterHash(n); return err })
	if err != nil {
		m.t.Fatal(err)
	}
	return h
}

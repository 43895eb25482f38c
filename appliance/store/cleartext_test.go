package store_test

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"testing"

	"tramxa/appliance/lib/leaktest"
	"tramxa/appliance/population"
	"tramxa/appliance/store"
)

// A person whom no other text of a station's files contains.
const (
	herName   = "Siu H'Wzaly"
	herKey    = "wzaly" // a word of her name as the search has it
	herNumber = "064188912345"
	herCard   = "GD4640188912"
)

func recordHer(t *testing.T, s *store.Store, n uint64) {
	t.Helper()
	_, err := s.Update(context.Background(), func(tx *store.Tx) error {
		if err := content(tx, 1, n); err != nil {
			return err
		}
		house := tx.View().HouseholdAt(tx.View().AreaByNumber(1), population.HouseholdNumber{Number: uint32(n/8) + 1})
		m := member(tx.NextID(), population.RelOther, herName, population.Female, 1988)
		m.Facts.Number, m.Facts.Insurance = herNumber, herCard
		d, err := draft(tx.GenesisMint(), population.PersonRegistered{
			Household: house, Date: population.Date{Year: 2027, Month: 1, Day: 4}, Period: population.MonthPeriod(2027, 1), Member: m,
		}, 1, n)
		if err == nil {
			_, err = tx.Add(d)
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
}

func nothingInClear(t *testing.T, o store.Options, when string) {
	t.Helper()
	if found, err := leaktest.Find(filepath.Dir(o.Dir), herName, herKey, herNumber, herCard); err != nil || len(found) > 0 {
		t.Errorf("%s: %q, %v", when, found, err)
	}
}

// TestNoFileOfAStationNamesAPerson looks for a name, a word of it and two numbers in
// the bytes of every file: while the station runs, after each thing that leaves files,
// and after the stop.
func TestNoFileOfAStationNamesAPerson(t *testing.T) {
	o := onDisk(t)
	s := open(t, o)
	recordHer(t, s, 1)
	nothingInClear(t, o, "while it runs") // rows in a memtable's file
	if _, err := s.Backup(context.Background(), filepath.Join(filepath.Dir(o.Dir), "backup")); err != nil {
		t.Fatal(err)
	}
	if _, err := s.Verify(context.Background(), nil); err != nil {
		t.Fatal(err)
	}
	nothingInClear(t, o, "after a backup and the night's proof")
	closeStore(t, s)
	nothingInClear(t, o, "after the stop") // rows in a table
	if err := os.Remove(filepath.Join(o.Dir, "clean.json")); err != nil {
		t.Fatal(err)
	}
	s = open(t, o)
	if s.Status().View.SetAside == "" {
		t.Fatalf("no view set aside: %+v", s.Status().View)
	}
	nothingInClear(t, o, "beside a view set aside")
}

// TestUnencryptedViewIsRebuiltOnce checks that the first start replaces an earlier version's
// unencrypted view and deletes it, along with any that was set aside.
func TestUnencryptedViewIsRebuiltOnce(t *testing.T) {
	o := onDisk(t)
	s := open(t, o)
	recordHer(t, s, 1)
	want := stateOf(t, s)
	closeStore(t, s)
	if err := store.ViewAsBefore(o); err != nil {
		t.Fatal(err)
	}
	view := filepath.Join(o.Dir, "view")
	if err := os.CopyFS(filepath.Join(o.Dir, "view.bad-20270101T000000"), os.DirFS(view)); err != nil {
		t.Fatal(err)
	}
	if found, err := leaktest.Find(view, herNumber); err != nil || len(found) == 0 {
		t.Fatalf("an earlier version's view does not say the number, so this test says nothing: %v", err)
	}
	for _, first := range []bool{true, false} {
		s = open(t, o)
		if v := s.Status().View; v.Trusted == first || v.SetAside != "" {
			t.Errorf("first start %v: %+v", first, v)
		}
		nothingInClear(t, o, "after the start")
		if got := stateOf(t, s); got != want {
			t.Errorf("%+v, want %+v", got, want)
		}
		if err := errors.Join(s.Close()); err != nil {
			t.Fatal(err)
		}
	}
}

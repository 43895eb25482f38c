package fsm_test

import (
	"bytes"
	"errors"
	"slices"
	"testing"

	"github.com/dgraph-io/badger/v4"

	"tramxa/appliance/journal"
	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/replication/fsm"
)

// laterAt returns a level function by which births and changed facts need the given level.
func laterAt(level uint8) func(population.Kind) uint8 {
	return func(k population.Kind) uint8 {
		if k == population.KindBirth || k == population.KindInformationChanged {
			return level
		}
		return 1
	}
}

// outside counts the records of a station that are not folded.
func (m *machine) outside(n journal.Station) (quarantined, pending int) {
	m.t.Helper()
	err := m.View(func(v *fsm.View) error {
		r := v.Register(n)
		quarantined, pending = r.CountUnfolded()
		return r.Err()
	})
	if err != nil {
		m.t.Fatal(err)
	}
	return quarantined, pending
}

func TestUnsupportedFoldVersionStopsNode(t *testing.T) {
	m := open(t, t.TempDir())
	newest := uint32(register.MaxLevel())
	for to := uint32(2); to <= newest; to++ {
		if err, bad := m.Apply(m.entry(fsm.RaiseFoldVersion{To: to})).(error); bad {
			t.Fatal(err)
		}
	}
	if err, bad := m.Apply(m.entry(fsm.RaiseFoldVersion{To: newest + 1})).(error); !bad || !errors.Is(err, fsm.ErrStopped) || !errors.Is(err, fsm.ErrNewer) {
		t.Fatalf("%v", err)
	}
}

func TestOlderVersionRefusesNewerState(t *testing.T) {
	dir := t.TempDir()
	m := open(t, dir)
	if err, bad := m.Apply(m.entry(fsm.RaiseFoldVersion{To: 2})).(error); bad {
		t.Fatal(err)
	}
	if err := m.Close(); err != nil {
		t.Fatal(err)
	}
	undo := register.SetLevelsForTest(1, laterAt(255))
	f, err := fsm.Open(options(dir))
	undo()
	if !errors.Is(err, fsm.ErrNewer) {
		t.Fatalf("opened: %v, %v", f, err)
	}
	err = open(t, dir).View(func(v *fsm.View) error {
		if fold, err := v.FoldVersion(); fold != 2 || err != nil {
			t.Errorf("afterwards the state has fold version %d, %v", fold, err)
		}
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
}

// TestSearchRowsEndAtFoldVersion5 checks that the state does not depend on when the hub reaches fold
// version 5, or on a kill while it deletes the search rows, and that hashes and searches stay as at the station.
func TestSearchRowsEndAtFoldVersion5(t *testing.T) {
	a, b := grown(t, 7, 60), grown(t, 9, 30)
	before := []fsm.Command{fsm.RaiseFoldVersion{To: 2}, fsm.RaiseFoldVersion{To: 3}, fsm.RaiseFoldVersion{To: 4}, registerCommand(a), registerCommand(b)}
	early := []fsm.Command{fsm.SubmitBatch{At: 1, Batch: cut(t, a, 0, 1, 40)}, fsm.SubmitBatch{At: 1, Batch: cut(t, b, 0, 1, 30)}}
	late := fsm.SubmitBatch{At: 1, Batch: cut(t, a, 0, 41, 20)}
	up, still := fsm.RaiseFoldVersion{To: 5}, fsm.MarkState{At: 1}
	apply := func(m *machine, commands ...fsm.Command) {
		for _, c := range commands {
			m.do(c)
		}
	}
	born, old := open(t, t.TempDir()), open(t, t.TempDir())
	apply(born, slices.Concat(before, []fsm.Command{up}, early, []fsm.Command{still, late})...)
	apply(old, slices.Concat(before, []fsm.Command{still}, early, []fsm.Command{still, late})...)

	dir := t.TempDir()
	raised := open(t, dir)
	apply(raised, slices.Concat(before, []fsm.Command{still}, early)...)
	step := raised.entry(up)
	raised.SmallParts(50)
	for range 2 {
		if err := raised.ApplyPart(step); err != nil {
			t.Fatal(err)
		}
	}
	if err := raised.Close(); err != nil {
		t.Fatal(err)
	}
	raised = open(t, dir)
	raised.index = step.Index
	if err, bad := raised.Apply(step).(error); bad {
		t.Fatal(err)
	}
	raised.do(late)
	if raised.hash() != born.hash() {
		t.Error("the state depends on when the fold version was raised")
	}

	var want journal.Hash
	var names []string
	var hits [][]population.ID
	var stationRows int
	err := a.Fold(60, func(txn *badger.Txn) (err error) {
		book := register.NewView(txn, 7)
		err = book.Persons(func(p *population.Person) bool {
			name := population.PlainNameKey(p.Name)
			names, hits = append(names, name), append(hits, book.PersonsByName(name))
			return true
		})
		var failed error
		want, stationRows, failed = register.Hash(txn, 7)
		return errors.Join(err, failed)
	})
	if err != nil || len(names) == 0 {
		t.Fatalf("%d persons: %v", len(names), err)
	}
	for what, m := range map[string]*machine{"version 4": old, "version 5": born, "raised": raised} {
		err := m.View(func(v *fsm.View) error {
			if got, err := v.RegisterHash(7); err != nil || got != want {
				t.Errorf("%s: the hash differs from the station's (%v)", what, err)
			}
			book := v.Register(7)
			for i, name := range names {
				if got := book.PersonsByName(name); !slices.Equal(got, hits[i]) {
					t.Errorf("%s: %s: got %v, want %v", what, name, got, hits[i])
				}
			}
			rows := 0
			err := v.Rows(func(_ string, key, _ []byte) error {
				if bytes.HasPrefix(key, register.KeyPrefix(7)) {
					rows++
				}
				return nil
			})
			if (rows == stationRows) != (m == old) {
				t.Errorf("%s: the hub stores %d of the station's %d rows", what, rows, stationRows)
			}
			return errors.Join(err, book.Err())
		})
		if err != nil {
			t.Errorf("%s: %v", what, err)
		}
	}
}

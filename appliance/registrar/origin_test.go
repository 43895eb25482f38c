package registrar_test

import (
	"fmt"
	"strings"
	"testing"

	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/appliance/registrar"
)

// An undo annuls the origins and comparisons of an operation. An area that is kept keeps its origin.
func TestUndoOfOrigins(t *testing.T) {
	s := newStation(t).withOfficer()
	if err := s.store.RaiseLevel(6); err != nil {
		t.Fatal(err)
	}
	old := population.NewID(mint, 1)
	s.MustRecord(2, population.AreaOriginSet{Area: old, Former: "A"})
	op, err := s.BeginOperation(t.Context(), 2, population.OperationBegun{What: "import"})
	if err != nil {
		t.Fatal(err)
	}
	record := func(entries ...population.Entry) registrar.Result {
		t.Helper()
		a := s.Submit(2, registrar.Command{Op: op, Entries: entries, ConfirmAll: "import"})
		if a.Status != registrar.StatusRecorded {
			t.Fatalf("%v: got %+v, want it recorded", entries, a)
		}
		return a
	}
	var used population.ID
	for n := range uint32(2) {
		used = record(population.AreaDefined{Number: n + 2, Unit: 23764, Hamlet: "Thôn 2"},
			population.AreaOriginSet{Area: registrar.PlaceholderID(1), Former: "B", PaperNumber: n + 1}).IDs[0]
		record(family(used, 1))
	}
	record(population.AreaOriginSet{Area: old, Former: "C"})
	record(population.ListCompared{Source: population.SourcePolice, Event: population.ListDeaths, Date: day(2026, 3, 1), From: day(2026, 1, 1), To: day(2026, 2, 28), Both: 3})
	if err := s.EndOperation(t.Context(), 2, population.OperationEnded{Operation: uint64(op)}); err != nil {
		t.Fatal(err)
	}
	s.Submit(2, registrar.Command{Entries: []population.Entry{family(used, 2)}, ConfirmAll: "another family"})
	for _, want := range []string{"1 A/0, 3 B/2, 0 comparisons", "1 C/0, 2 B/1, 3 B/2, 1 comparisons"} { // undo, then redo
		u, err := s.UndoOperation(t.Context(), 2, op, nil)
		if err != nil || len(u.Findings) > 0 {
			t.Fatalf("got %+v, %v, want no findings", u, err)
		}
		op = u.Op
		s.View(func(v *register.View) {
			var got []string
			for _, a := range v.Areas() {
				got = append(got, fmt.Sprintf("%d %s/%d", a.Number, a.Former, a.PaperNumber))
			}
			if got := fmt.Sprintf("%s, %d comparisons", strings.Join(got, ", "), len(v.Comparisons())); got != want {
				t.Errorf("got %s, want %s", got, want)
			}
		})
	}
}

func TestInvalidOriginsAndComparisonsAreRefused(t *testing.T) {
	s := newStation(t).withOfficer()
	if err := s.store.RaiseLevel(6); err != nil {
		t.Fatal(err)
	}
	valid := population.ListCompared{Source: population.SourcePolice, Event: population.ListDeaths, Date: day(2026, 3, 1), From: day(2026, 1, 1), To: day(2026, 2, 28)}
	reversed, differ := valid, valid
	reversed.From, differ.Differ = valid.Date, 1
	for _, e := range []population.Entry{population.AreaOriginSet{Area: population.NewID(mint, 99), Former: "A"}, population.ListCompared{}, reversed, differ} {
		if a := s.Submit(2, registrar.Command{Entries: []population.Entry{e}}); a.Status != registrar.StatusRefused {
			t.Errorf("%+v: got %+v, want it refused", e, a)
		}
	}
}

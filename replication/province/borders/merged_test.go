package borders_test

import (
	"slices"
	"testing"

	"tramxa/appliance/population"
	"tramxa/replication/province/borders"
	"tramxa/replication/province/staff"
)

func TestListAfterAMerger(t *testing.T) {
	s := newStory(t)
	target, closed := s.area(51, "Làng Kép", 7), s.area(52, "Làng Kép", 7)
	s.household(target, 1)
	moved := s.household(closed, 1)
	s.Write(1, population.HouseholdChanged{Household: moved, Area: target, Number: population.HouseholdNumber{Number: 9}, Date: fifth(8), Period: population.PeriodOf(fifth(8))},
		population.AreaDefined{ID: closed, Number: 52, Unit: 99001, Hamlet: "Làng Kép", Closed: true, Date: fifth(8)})
	split := func(list string) borders.Request { return order(borders.Split, "2026-12-01", "99001", "99060", list) }
	wantRefusal := func(list string) {
		t.Helper()
		if c, err := borders.Apply(t.Context(), s.Hub, staff.AtConsole, split(list)); err == nil {
			t.Fatalf("%s: got households %v, want an error", list, c.Households)
		}
	}
	wantRefusal("Làng Kép: 1")
	c := s.enter(split("52-1"))
	if !slices.Equal(c.Households, []population.ID{moved}) {
		t.Errorf("got households %v for the old number, want %v", c.Households, moved)
	}
	s.must(borders.Remove(t.Context(), s.Hub, staff.AtConsole, c.ID))

	reused := s.area(52, "Làng Mới", 7)
	s.household(reused, 1)
	wantRefusal("52-1")
	if got := s.enter(split("52")).Areas; !slices.Equal(got, []population.ID{reused}) {
		t.Errorf("got areas %v for the reused number, want %v", got, reused)
	}
}

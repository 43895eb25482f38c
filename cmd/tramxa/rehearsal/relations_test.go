//go:build e2e

package rehearsal_test

import (
	"fmt"
	"os"
	"testing"
	"time"

	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/cmd/internal/families"
)

// communeSize returns the persons and areas of a commune for a measurement.
func communeSize() (persons, areas int) {
	if os.Getenv("TRAMXA_LONG") == "1" {
		return 27_000, 50
	}
	return 4000, 8
}

// identify returns the record that the import made of each line of the commune's book.
func identify(v *register.View, c *families.Commune) map[*families.Person]*population.Person {
	records := make(map[*families.Person]*population.Person)
	for _, h := range c.Households() {
		ids := v.Members(v.HouseholdAt(v.AreaByNumber(uint32(h.Area.Number)), population.HouseholdNumber{Number: uint32(h.Number)}))
		for _, p := range h.Members {
			for i, id := range ids {
				if r := v.Person(id); r != nil && population.PlainNameKey(r.Name) == population.PlainNameKey(p.Name) && r.Born.String() == p.Born.Format(time.DateOnly) {
					records[p], ids[i] = r, 0
					break
				}
			}
		}
	}
	return records
}

// TestInferredRelations imports a book that names no mother and no spouse.
func TestInferredRelations(t *testing.T) {
	persons, areas := communeSize()
	c := families.New(101, persons, areas, year, time.January)
	w := newFixture(t, day(time.February, 3))
	w.importList("so-A0.xlsx", c.PersonList(nil))

	type score struct{ there, linked, right int }
	scores := map[string]*score{"mothers": {}, "spouses": {}, "mothers of others than the head's children": {}, "spouses of others than the head": {}}
	must(0, w.station.View(t.Context(), func(v *register.View) error {
		records := identify(v, c)
		for _, p := range c.Residents() {
			if records[p] == nil {
				return fmt.Errorf("%s was not imported", p.Name)
			}
			with := v.WithKin(records[p])
			count := func(what string, truth *families.Person, got population.ID) {
				there := truth != nil && truth.Home == p.Home
				for n, is := range map[*int]bool{&scores[what].there: there, &scores[what].linked: got != 0, &scores[what].right: there && got == records[truth].ID} {
					if is {
						*n++
					}
				}
			}
			count("mothers", p.Mother, with.Mother)
			count("spouses", p.Spouse, with.Spouse)
			if p.Relation != "Con" {
				count("mothers of others than the head's children", p.Mother, with.Mother)
			}
			if p != p.Home.Head && p.Spouse != p.Home.Head {
				count("spouses of others than the head", p.Spouse, with.Spouse)
			}
		}
		return v.Err()
	}))
	for what, s := range scores {
		found, right := 100*float64(s.right)/float64(s.there), 100*float64(s.right)/float64(s.linked)
		t.Logf("%s: %d in the household, %.1f %% found, %.1f %% of the links right", what, s.there, found, right)
		if (what == "mothers" || what == "spouses") && (found < 95 || right < 98) {
			t.Errorf("%s: want at least 95 %% found and 98 %% right", what)
		}
	}
}

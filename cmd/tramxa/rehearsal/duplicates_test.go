//go:build e2e

package rehearsal_test

import (
	"bytes"
	"encoding/json"
	"maps"
	"net/http"
	"slices"
	"testing"
	"time"

	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/cmd/internal/families"
)

// TestDuplicatesOfAnotherGenerator measures the station's search for duplicates on a book
// that package match was not tuned on. Do not tune it on this one either.
func TestDuplicatesOfAnotherGenerator(t *testing.T) {
	persons, areas := communeSize()
	c := families.New(202, persons, areas, year, time.January)
	planted := c.PlantDuplicates(0.05)
	w := newFixture(t, day(time.February, 3))
	w.importList("so-A0.xlsx", c.PersonList(nil))

	type pair [2]population.ID
	pairOf := func(a, b population.ID) pair { return pair{min(a, b), max(a, b)} }
	listed := make(map[pair]bool)
	for line := range bytes.Lines(w.command(w.commands, http.MethodGet, "/v1/doubles")) {
		var d struct{ A, B struct{ ID population.ID } }
		must(0, json.Unmarshal(line, &d))
		listed[pairOf(d.A.ID, d.B.ID)] = true
	}
	found, refused, byKind := 0, 0, make(map[string][2]int)
	must(0, w.station.View(t.Context(), func(v *register.View) error {
		records := identify(v, c)
		for _, d := range planted {
			a, b := records[d.Original], records[d.Copy]
			if a == nil || b == nil { // the import has listed the line as a repetition
				refused++
				continue
			}
			hit := map[bool]int{true: 1}[listed[pairOf(a.ID, b.ID)]]
			found += hit
			for _, kind := range d.Kinds {
				byKind[kind] = [2]int{byKind[kind][0] + hit, byKind[kind][1] + 1}
			}
		}
		return v.Err()
	}))
	for _, kind := range slices.Sorted(maps.Keys(byKind)) {
		t.Logf("%s: %d of %d", kind, byKind[kind][0], byKind[kind][1])
	}
	recall, precision := 100*float64(found)/float64(len(planted)-refused), 100*float64(found)/float64(len(listed))
	t.Logf("%d persons, %d duplicates in the book, %d more refused by the import: recall %.1f %%, precision %.1f %%", persons, len(planted)-refused, refused, recall, precision)
	if recall < 95 || precision < 95 {
		t.Error("want at least 95 % of both")
	}
}

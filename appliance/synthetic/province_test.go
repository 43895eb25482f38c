//go:build e2e

package synthetic_test

import (
	"testing"

	"tramxa/appliance/population"
	"tramxa/appliance/rules"
	"tramxa/appliance/synthetic"
)

func TestProvincePassesRules(t *testing.T) {
	p := synthetic.NewProvince(synthetic.ProvinceOptions{Seed: 1, Communes: 5, Persons: 800})
	for _, place := range p.Places {
		c := newClerk(t)
		for _, a := range place.Commands {
			if len(a.Entries) > population.MaxCommandEntries {
				t.Errorf("an act of %d entries", len(a.Entries))
			}
			for _, e := range a.Entries {
				if found := c.write(a.Day, e); rules.AnyHard(found) {
					t.Errorf("%s, %s: %+v: %+v", place.Name, a.Day, e, found)
				}
			}
		}
	}
	kinds := make(map[synthetic.TruthKind]int)
	for _, c := range p.Truth {
		kinds[c.Kind]++
	}
	if len(kinds) != 13 {
		t.Errorf("some of the 13 kinds are not planted: %v", kinds)
	}
}

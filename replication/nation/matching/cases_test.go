//go:build e2e

package matching_test

import (
	"fmt"
	"maps"
	"os"
	"slices"
	"testing"

	"tramxa/appliance/exchange/unmatched"
	"tramxa/appliance/journal"
	"tramxa/appliance/population"
	"tramxa/replication/province/movers/casetest"
)

func (s *station) modelBook() casetest.Book {
	return casetest.Book{Unit: s.unit, Household: s.home(),
		Questions: func() []unmatched.Item { items, _ := s.list.Items(); return items },
		Write: func(e population.Entry) uint64 {
			s.write(e)
			seq, _ := s.Stations[s.number-1].Head(journal.LaneRegister)
			return uint64(seq)
		}}
}

// TestNationAndHubSubtractTheSame keeps all persons in one province. One duplicate has no personal number.
func TestNationAndHubSubtractTheSame(t *testing.T) {
	c := newCountry(t)
	p, unnumbered := c.hubs[0], c.woman("Vi Thị Xoan", false)
	o := casetest.Options{Seed: 7, Start: p.Today, Match: func() func(population.Period) int {
		got := c.night(p).Surplus
		if want := p.movers.Result().Surplus; !maps.Equal(got, want) {
			t.Fatalf("got the surplus %v at the nation, want the hub's %v", got, want)
		}
		return got.At
	}}
	for _, s := range p.stations {
		s.register(unnumbered)
		o.Books = append(o.Books, s.modelBook())
	}
	casetest.Run(t, o)
}

// TestNationCasesFollowTheModel puts persons in three provinces for even seeds, and in two communes of one
// province and one of another for odd seeds. TRAMXA_LONG runs more seeds.
func TestNationCasesFollowTheModel(t *testing.T) {
	seeds := uint64(2)
	if os.Getenv("TRAMXA_LONG") != "" {
		seeds = 12
	}
	seen := make(map[unmatched.Kind]bool)
	for seed := range seeds {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			c := newCountry(t)
			stations := []*station{c.hubs[0].stations[0], c.hubs[1].stations[0], c.hubs[2].stations[0]}
			o := casetest.Options{Seed: seed, Start: c.hubs[0].Today, Partial: seed%2 == 1,
				Match: func() func(population.Period) int { return c.night().Surplus.At }}
			if o.Partial {
				stations[1] = c.hubs[0].stations[1]
			}
			for _, s := range stations {
				o.Books = append(o.Books, s.modelBook())
			}
			for kind := range casetest.Run(t, o) {
				seen[kind] = true
			}
		})
	}
	if len(seen) != len(slices.DeleteFunc(unmatched.Kinds(), unmatched.Kind.AboutEvent)) {
		t.Errorf("got the kinds of questions %v, want all", seen)
	}
}

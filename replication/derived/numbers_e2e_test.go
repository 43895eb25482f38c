//go:build e2e

package derived_test

import (
	"math/rand/v2"
	"testing"

	"tramxa/appliance/population"
	"tramxa/replication/derived"
	"tramxa/replication/fsm"
)

// changeAtRandom sends a correction, registration, merge, departure, amendment or annulment.
func (n *node) changeAtRandom(r *rand.Rand, first uint64) {
	h := n.commune.Households[r.IntN(5)]
	person, day, number := h.Members[r.IntN(len(h.Members))].ID, n.month.First(), poolNumber(r.IntN(poolSize))
	var e population.Entry = population.InformationChanged{Person: person, Changed: []population.Field{population.FieldNumber}, To: population.Facts{Number: number}, Date: day, Period: n.month}
	earlier := first + r.Uint64N(uint64(n.sent)+1-first)
	switch r.IntN(8) {
	case 0:
		e = population.InformationChanged{Person: person, Changed: []population.Field{population.FieldInsurance}, To: population.Facts{Insurance: number}, Date: day, Period: n.month}
	case 1:
		m := population.Member{ID: population.NewID(person.Mint(), 900_000+uint32(n.sent)), Facts: population.Facts{Name: "Lê An", Number: number}}
		e = population.PersonRegistered{Household: h.ID, Member: m, Date: day, Period: n.month}
	case 2:
		e = population.SamePerson{Canonical: n.commune.Households[6].Members[0].ID, Other: person, Date: day, Period: n.month}
	case 3:
		e = population.Departure{Persons: []population.ID{person}, Household: h.ID, Date: day, Period: n.month}
	case 4:
		e = population.Amendment{Target: earlier, By: e}
	case 5:
		e = population.Annulment{First: earlier, Last: min(earlier+r.Uint64N(3), uint64(n.sent))}
	}
	n.send([]population.Entry{e})
}

// TestNumbersEqualTheRegister also alternates between two histories of one station, as when a restore or a snapshot
// replaces a node's state.
func TestNumbersEqualTheRegister(t *testing.T) {
	var x derived.Numbers
	r, found := rand.New(rand.NewPCG(1, 2)), 0
	nodes := []*node{newNode(t, 1, derived.Dir{}), newNode(t, 1, derived.Dir{})}
	first := uint64(nodes[0].sent)
	for step := range 80 {
		n := nodes[step/10%2]
		if step == 45 {
			n.apply(fsm.RaiseFoldVersion{To: 2})
		}
		n.check(n.View(func(old *fsm.View) error {
			for range 1 + r.IntN(3) {
				n.changeAtRandom(r, first)
			}
			n.check(n.View(func(v *fsm.View) error { found += n.checkNumbers(&x, v, "the newest state"); return nil }))
			if step%7 == 0 {
				n.checkNumbers(&x, old, "an older view")
			}
			return nil
		}))
	}
	if found < 200 {
		t.Errorf("got %d persons in all searches, want at least 200", found)
	}
}

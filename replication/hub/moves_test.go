package hub_test

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"

	"tramxa/appliance/population"
	"tramxa/appliance/synthetic"
	"tramxa/replication/hub"
	"tramxa/replication/province/provincetest"
	"tramxa/replication/replicationtest"
)

// TestBothSidesOfAMove: a slip that was given waits until another commune took the
// household in; one that was altered on the way shows, and one that two communes took. A
// slip in whose place another was printed is not awaited.
func TestBothSidesOfAMove(t *testing.T) {
	t.Parallel()
	w := world(t, 3)
	from, also, to := w.Stations[0], w.Stations[1], w.Stations[2]
	id := func(n uint32) population.ID { return population.NewID(population.Mint(from.Origin.Mint), 1000+n) }
	on := func(d uint8) population.Date { return population.Date{Year: 2026, Month: 3, Day: d} }
	good, bad := bytes.Repeat([]byte{1}, 32), bytes.Repeat([]byte{2}, 32)
	for n := range uint32(3) {
		given := population.HandoverGiven{ID: id(n), Household: id(10 + n), Persons: []population.ID{id(20 + n), id(30 + n)}, Digest: good, Date: on(uint8(5 - n))}
		spoiled := given
		spoiled.ID = id(40 + n)
		if err := errors.Join(from.Write(spoiled), from.Write(given)); err != nil {
			t.Fatal(err)
		}
	}
	home := population.NewID(population.Mint(to.Origin.Mint), 5)
	for n, digest := range [][]byte{good, bad} {
		taken := population.HandoverTaken{Handover: id(uint32(n)), Household: home, Persons: []population.ID{id(20 + uint32(n))}, Digest: digest, Date: on(9)}
		if err := to.Write(taken); err != nil {
			t.Fatal(err)
		}
	}
	twice := population.HandoverTaken{Handover: id(0), Household: population.NewID(population.Mint(also.Origin.Mint), 5), Persons: []population.ID{id(20)}, Digest: good, Date: on(8)}
	if err := also.Write(twice); err != nil {
		t.Fatal(err)
	}
	send(t, w, also)
	send(t, w, from)
	send(t, w, to)
	w.OnLeader(replicationtest.Patience, func(_ context.Context, h *hub.Hub) error {
		list, err := h.Moves()
		if err != nil {
			return err
		}
		if len(list) != 3 || list[0].Slip != id(2) || list[0].To != 0 || list[0].Persons != 2 {
			return fmt.Errorf("%+v", list) // a new hub may not fold them yet
		}
		if m := list[2]; m.Slip != id(0) || m.From != from.Origin.Station || m.To != to.Origin.Station || m.Arrived != 1 || m.Altered || m.Also != also.Origin.Station {
			t.Errorf("%+v", m)
		}
		if !list[1].Altered {
			t.Errorf("another slip than the signed one: %+v", list[1])
		}
		return nil
	})
}

// TestSlipsWithOneNumber has a station of the hub and two of other provinces give slips the same number.
func TestSlipsWithOneNumber(t *testing.T) {
	t.Parallel()
	w := provincetest.Open(t, synthetic.NewProvince(synthetic.ProvinceOptions{Communes: 2, Persons: 20, Months: 1}))
	slip, on := population.NewID(1, 9), population.Date{Year: 2026, Month: 3, Day: 5}
	persons := []population.ID{population.NewID(1, 3)}
	take := func(unit uint32, digest byte) {
		w.Write(2, population.HandoverTaken{Handover: slip, Household: population.NewID(2, 2), Persons: persons, FromUnit: unit, Digest: bytes.Repeat([]byte{digest}, 32), Date: on})
	}
	want := func(states string) {
		t.Helper()
		list, err := w.Hub.Moves()
		var got []string
		for _, m := range list {
			got = append(got, fmt.Sprintf("%d>%d %t", m.From, m.To, m.Confirmed))
			if m.Altered || m.Also != 0 {
				t.Errorf("%+v", m)
			}
		}
		if err != nil || strings.Join(got, ", ") != states {
			t.Errorf("got %q, %v; want %s", got, err, states)
		}
	}
	w.Write(1, population.HandoverGiven{ID: slip, Household: population.NewID(1, 2), Persons: persons, Digest: bytes.Repeat([]byte{1}, 32), Date: on})
	take(26041, 2)
	take(31000, 3)
	want("1>0 false, 0>2 false, 0>2 false")
	take(w.Places[0].Unit, 1)
	want("1>2 true, 0>2 false, 0>2 false")
}

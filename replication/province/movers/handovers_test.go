package movers

import (
	"bytes"
	"fmt"
	"strings"
	"testing"

	"tramxa/appliance/population"
	"tramxa/appliance/synthetic"
	"tramxa/replication/province/provincetest"
)

// TestHandoverStates checks a pending slip, an altered slip and a slip that two communes
// accepted. A slip that was replaced by a reprint is not listed.
func TestHandoverStates(t *testing.T) {
	t.Parallel()
	w := provincetest.Open(t, synthetic.NewProvince(synthetic.ProvinceOptions{Communes: 3, Persons: 20, Months: 1}))
	const from, also, to = 1, 2, 3
	id := func(n uint32) population.ID { return population.NewID(from, 1000+n) }
	on := func(d uint8) population.Date { return population.Date{Year: 2026, Month: 3, Day: d} }
	good, bad := bytes.Repeat([]byte{1}, 32), bytes.Repeat([]byte{2}, 32)
	for n := range uint32(3) {
		given := population.HandoverGiven{ID: id(n), Household: id(10 + n), Persons: []population.ID{id(20 + n), id(30 + n)}, Digest: good, Date: on(uint8(5 - n))}
		spoiled := given
		spoiled.ID = id(40 + n)
		w.Write(from, spoiled)
		w.Write(from, given)
	}
	home := population.NewID(to, 5)
	for n, digest := range [][]byte{good, bad} {
		taken := population.HandoverTaken{Handover: id(uint32(n)), Household: home, Persons: []population.ID{id(20 + uint32(n))}, Digest: digest, Date: on(9)}
		w.Write(to, taken)
	}
	twice := population.HandoverTaken{Handover: id(0), Household: population.NewID(also, 5), Persons: []population.ID{id(20)}, Digest: good, Date: on(8)}
	w.Write(also, twice)
	list, err := Handovers(w.Hub)
	if err != nil || len(list) != 3 || list[0].Slip != id(2) || list[0].To != 0 || list[0].Persons != 2 {
		t.Fatalf("got %+v, %v; want 3 slips, the pending one first", list, err)
	}
	if m := list[2]; m.Slip != id(0) || m.From != from || m.To != to || m.Arrived != 1 || m.Altered || m.Also != also {
		t.Errorf("slip accepted twice: %+v", m)
	}
	if !list[1].Altered {
		t.Errorf("altered slip not flagged: %+v", list[1])
	}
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
		list, err := Handovers(w.Hub)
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

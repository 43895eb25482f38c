package register

import (
	"encoding/binary"
	"slices"

	"tramxa/appliance/population"
)

// appendList encodes an ascending list of distinct numbers as varint deltas. An empty list is
// stored as a missing row.

func appendList(list []uint64) []byte {
	w := writer{b: make([]byte, 0, len(list)*3)}
	var last uint64
	for _, n := range list {
		w.uint(n - last)
		last = n
	}
	return w.b
}

func parseList(b []byte) ([]uint64, error) { return parseListOf[uint64](b) }

func parseListOf[T ~uint64](b []byte) ([]T, error) {
	if len(b) == 0 {
		return nil, nil
	}
	r := reader{b: b}
	list := make([]T, 0, len(b)/2+1)
	var last uint64
	for len(r.b) > 0 {
		last += r.uint()
		list = append(list, T(last))
	}
	return list, r.close("list")
}

func (r *rows) list(key []byte) ([]uint64, error) {
	b, err := r.get(key)
	if err != nil || b == nil {
		return nil, err
	}
	return parseList(b)
}

func (r *rows) include(key []byte, n uint64) error {
	b, err := r.get(key)
	if err != nil {
		return err
	}
	// The differences before and after n's place are copied, not encoded again.
	d, at, last, next := reader{b: b}, 0, uint64(0), uint64(0)
	for len(d.b) > 0 {
		if next = last + d.uint(); next >= n {
			break
		}
		at, last = len(b)-len(d.b), next
	}
	if d.err != nil {
		return d.close("list")
	}
	if at < len(b) && next == n {
		return nil
	}
	out := binary.AppendUvarint(append(make([]byte, 0, len(b)+binary.MaxVarintLen64), b[:at]...), n-last)
	if at < len(b) {
		out = append(binary.AppendUvarint(out, next-n), d.b...)
	}
	r.set(key, out)
	return nil
}

func (r *rows) exclude(key []byte, n uint64) error {
	list, err := r.list(key)
	if err != nil {
		return err
	}
	at, found := slices.BinarySearch(list, n)
	if !found {
		return nil
	}
	if list = slices.Delete(list, at, at+1); len(list) == 0 {
		r.del(key)
		return nil
	}
	r.set(key, appendList(list))
	return nil
}

// place is a person's sort position on a household's A0 sheet.
type place struct {
	order uint64
	id    population.ID
}

func comparePlaces(a, b place) int {
	switch {
	case a.order != b.order:
		if a.order < b.order {
			return -1
		}
		return 1
	case a.id < b.id:
		return -1
	case a.id > b.id:
		return 1
	}
	return 0
}

func (r *rows) places(household population.ID) ([]place, error) {
	b, err := r.get(r.num(tabMembers, uint64(household)))
	if err != nil || b == nil {
		return nil, err
	}
	d := reader{b: b}
	list := make([]place, 0, min(len(b)/2, 8))
	for len(d.b) > 0 {
		list = append(list, place{order: d.uint(), id: d.id(household.Mint())})
	}
	return list, d.close("members")
}

func (r *rows) setPlaces(household population.ID, list []place) {
	if len(list) == 0 {
		r.del(r.num(tabMembers, uint64(household)))
		return
	}
	w := writer{b: make([]byte, 0, len(list)*6)}
	for _, p := range list {
		w.uint(p.order)
		w.id(household.Mint(), p.id)
	}
	r.set(r.num(tabMembers, uint64(household)), w.b)
}

func (r *rows) addMember(household population.ID, p place) error {
	list, err := r.places(household)
	if err != nil {
		return err
	}
	at, found := slices.BinarySearchFunc(list, p, comparePlaces)
	if !found {
		r.setPlaces(household, slices.Insert(list, at, p))
	}
	return nil
}

func (r *rows) removeMember(household population.ID, p place) error {
	list, err := r.places(household)
	if err != nil {
		return err
	}
	at, found := slices.BinarySearchFunc(list, p, comparePlaces)
	if found {
		r.setPlaces(household, slices.Delete(list, at, at+1))
	}
	return nil
}

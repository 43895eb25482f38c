package pagekit

import (
	"slices"

	"tramxa/appliance/population"
)

// A keyTable holds a sort key for each of some persons. It stores equal keys once and in order, so that
// a list is sorted by their indexes.
type keyTable struct {
	ids   []population.ID // sorted
	ranks []uint32        // parallel to ids: the index in keys
	keys  []string        // sorted and distinct, beginning with ""; replaced but never modified, because requests share it
}

func newKeyTable() *keyTable { return &keyTable{keys: []string{""}} }

// lookUp fills ranks with those of the persons of a list, and returns the persons that t lacks.
func (t *keyTable) lookUp(ranks []uint32, person func(i int) population.ID) (missing []population.ID) {
	at := 0
	for i := range ranks {
		id := person(i)
		// Most lists are in the order of ids, so the person is usually just after the previous one.
		for end := min(at+8, len(t.ids)); at < end && t.ids[at] < id; {
			at++
		}
		found := at < len(t.ids) && t.ids[at] == id
		if !found {
			at, found = slices.BinarySearch(t.ids, id)
		}
		if found {
			ranks[i] = t.ranks[at]
		} else {
			missing = append(missing, id)
		}
	}
	return missing
}

// set stores the keys of persons, whose ids are sorted and distinct.
func (t *keyTable) set(ids []population.ID, keys []string) {
	t.addKeys(keys)
	t.addIDs(ids)
	for i, id := range ids {
		at, _ := slices.BinarySearch(t.ids, id)
		rank, _ := slices.BinarySearch(t.keys, keys[i])
		t.ranks[at] = uint32(rank)
	}
}

// addKeys adds the keys that t lacks, and renumbers the ranks.
func (t *keyTable) addKeys(keys []string) {
	keys = slices.Compact(slices.Sorted(slices.Values(keys)))
	keys = slices.DeleteFunc(keys, func(key string) bool {
		_, known := slices.BinarySearch(t.keys, key)
		return known
	})
	if len(keys) == 0 {
		return
	}
	var moved []uint32
	t.keys, moved = mergeSorted(t.keys, keys)
	for i, rank := range t.ranks {
		t.ranks[i] = moved[rank]
	}
}

// addIDs adds the persons that t lacks, with the empty key.
func (t *keyTable) addIDs(ids []population.ID) {
	ids = slices.DeleteFunc(slices.Clone(ids), func(id population.ID) bool {
		_, known := slices.BinarySearch(t.ids, id)
		return known
	})
	if len(ids) == 0 {
		return
	}
	var moved []uint32
	t.ids, moved = mergeSorted(t.ids, ids)
	ranks := make([]uint32, len(t.ids))
	for i, to := range moved {
		ranks[to] = t.ranks[i]
	}
	t.ranks = ranks
}

// mergeSorted returns the union of two sorted lists without common elements, and the index in it of each element of old.
func mergeSorted[T string | population.ID](old, added []T) (all []T, moved []uint32) {
	all, moved = make([]T, 0, len(old)+len(added)), make([]uint32, 0, len(old))
	keep := func(n int) {
		for i := range n {
			moved = append(moved, uint32(len(all)+i))
		}
		all, old = append(all, old[:n]...), old[n:]
	}
	for _, value := range added {
		n, _ := slices.BinarySearch(old, value)
		keep(n)
		all = append(all, value)
	}
	keep(len(old))
	return all, moved
}

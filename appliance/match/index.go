package match

import (
	"cmp"
	"slices"
)

// Index is a list of persons prepared for matching. It is immutable and safe for concurrent use.
type Index struct {
	list []record
	freq *frequencies
	refs map[uint64]int // Ref → position in list
	keys []keyed        // by key, then as record.order

	newest uint16 // latest year of birth
}

// NewIndex builds an index of people. It retains only the fields that it compares.
func NewIndex(people []Person) *Index { return newIndex(people, nil) }

// newIndex is like NewIndex, but takes the frequencies from m unless that is nil.
func newIndex(people []Person, m *model) *Index {
	x := &Index{list: make([]record, len(people)), refs: make(map[uint64]int, len(people))}
	for i := range people {
		x.list[i] = newRecord(&people[i])
		if people[i].Ref != 0 {
			x.refs[people[i].Ref] = i
		}
	}
	for i := range x.list {
		x.newest = max(x.newest, x.list[i].born.Year)
	}
	if m != nil {
		x.newest, x.freq = max(x.newest, m.Newest), m.Freq
	}
	for i := range x.list {
		x.list[i].readPlaceholder(people[i].Name, x.newest)
	}
	if m == nil {
		x.freq = count(x.list)
	}
	for i := range x.list {
		x.freq.weigh(&x.list[i])
	}
	for i := range people {
		r := &x.list[i]
		r.mother, r.father, r.spouse = x.kin(people[i].Mother), x.kin(people[i].Father), x.kin(people[i].Spouse)
	}
	x.sortKeys()
	return x
}

func (x *Index) kin(k Kin) kin {
	if at, ok := x.refs[k.Ref]; ok && k.Ref != 0 {
		return kin{at: at + 1, key3: x.list[at].key3, bits: x.list[at].nameBits}
	}
	return x.named(k.Name)
}

func (x *Index) named(name string) kin {
	if name == "" {
		return kin{}
	}
	var r record
	r.words, r.key3 = foldName(name)
	x.freq.weigh(&r)
	return kin{key3: r.key3, bits: r.nameBits}
}

func (x *Index) sortKeys() {
	x.keys = make([]keyed, 0, 12*len(x.list))
	var buf []uint64
	for i := range x.list {
		buf = x.list[i].keys(buf[:0])
		for _, k := range buf {
			x.keys = append(x.keys, keyed{k, int32(i)})
		}
	}
	x.sort(x.keys)
}

func (x *Index) sort(keys []keyed) {
	slices.SortFunc(keys, func(a, b keyed) int {
		if a.key != b.key {
			return cmp.Compare(a.key, b.key)
		}
		return cmp.Or(x.list[a.at].order(&x.list[b.at]), cmp.Compare(a.at, b.at))
	})
}

func (x *Index) run(i int) int {
	n := 1
	for i+n < len(x.keys) && x.keys[i+n].key == x.keys[i].key {
		n++
	}
	return n
}

// window is the number of neighbors that a person is compared with when many share a blocking key.
// Comparing all of them would take quadratic time.
const window = 40

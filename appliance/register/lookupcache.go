package register

import (
	"bytes"
	"hash/maphash"
)

// A LookupCache saves consecutive transactions most database lookups of index rows, which otherwise take a fifth
// of a large import. It holds a Bloom filter of their keys, and the rows that many persons share. The zero
// value is ready to use.
type LookupCache struct {
	applied []byte // the row tabApplied of the state that the cache describes
	seed    maphash.Seed
	filter  []uint64
	shared  map[string][]byte // a nil value is a deleted row

	// The buffers of the last Tx, which have grown to the right size.
	overlay map[string]change
	vals    map[string][]byte
}

const (
	filterBits = 1 << 23 // 1% false positives at 200,000 persons
	maxShared  = 90_000  // rows; a ward has about 30,000 birthdays and 50,000 names
)

// filteredTables lists the tables in a LookupCache.
var filteredTables = []byte{
	byte(tabName), byte(tabBorn), byte(tabNumber), byte(tabInsurance), byte(tabMembers), byte(tabChildren), byte(tabSheet), byte(tabKey), byte(tabLinks),
}

// UseLookupCache makes t read and update c. It must be called before any record is applied, and the Tx that used
// c before must be finished. If c does not describe the rows that t starts from, it is rebuilt by scanning the
// indexes. After a failed commit, the next Tx must call UseLookupCache, or c must be reset.
func (t *Tx) UseLookupCache(c *LookupCache) {
	b := t.book
	applied, err := b.stored(b.of(tabApplied, 0))
	if t.view.setErr(err); c.applied == nil || !bytes.Equal(c.applied, applied) {
		*c = LookupCache{seed: maphash.MakeSeed(), filter: make([]uint64, filterBits/64), shared: make(map[string][]byte)}
		c.overlay, c.vals = make(map[string]change), make(map[string][]byte)
		for _, tab := range filteredTables {
			t.view.setErr(b.keys(b.of(table(tab), 0), func(key []byte) (bool, error) { c.probe(key, true); return true, nil }))
		}
	}
	if t.view.err == nil {
		clear(c.overlay)
		clear(c.vals)
		c.applied, b.lookups, b.overlay, b.cache.vals = applied, c, c.overlay, c.vals
	}
}

// probe reports whether key may be in the filter, and then adds it if add is true.
func (c *LookupCache) probe(key []byte, add bool) bool {
	h := maphash.Bytes(c.seed, key)
	word, bits := &c.filter[h%(filterBits/64)], uint64(1)<<(h>>58)|1<<(h>>52&63)|1<<(h>>46&63)|1<<(h>>40&63)
	found := *word&bits == bits
	if add {
		*word |= bits
	}
	return found
}

// get returns the value of a row, or nil if it does not exist. ok is false if c cannot tell.
func (c *LookupCache) get(key []byte) (val []byte, ok bool) {
	if c == nil || bytes.IndexByte(filteredTables, key[4]) < 0 {
		return nil, false
	}
	if !c.probe(key, false) {
		return nil, true
	}
	val, ok = c.shared[string(key)]
	return val, ok
}

// put records a row that is being written. val is nil for a deletion.
func (c *LookupCache) put(key, val []byte) {
	if bytes.IndexByte(filteredTables, key[4]) < 0 {
		return
	}
	c.probe(key, true)
	// A kept row must follow every write.
	if t := table(key[4]); t == tabName || t == tabBorn {
		if _, kept := c.shared[string(key)]; kept || len(c.shared) < maxShared {
			c.shared[string(key)] = val
		}
	}
}

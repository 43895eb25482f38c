package disclosure

import (
	"encoding/binary"
	"hash/maphash"
	"slices"
	"sync"

	"tramxa/appliance/population"
	"tramxa/appliance/reporting/indicator"
	"tramxa/appliance/reporting/report"
)

// A Cache keeps which cells the filters of one region have hidden, so that a filter need not search for
// them again. It is safe for concurrent use. A nil Cache keeps nothing.
type Cache struct {
	region *indicator.Region

	mu    sync.Mutex
	parts []string // the codes of the parts of the last filter
	kept  *keptTables
}

// keptTables holds suppressed tables without their counts. A nil *keptTables holds none.
type keptTables struct {
	mu     sync.Mutex
	tables map[tableKey]keptTable
}

type keptTable struct {
	*Table
	input   uint64 // the fingerprint of the table before it was suppressed
	current bool   // the months that it counts have not changed since
}

func (k *keptTables) get(key tableKey) keptTable {
	if k == nil {
		return keptTable{}
	}
	k.mu.Lock()
	defer k.mu.Unlock()
	return k.tables[key]
}

// suppress has the effect of t.Suppress, and keeps the result.
func (k *keptTables) suppress(key tableKey, t *Table) {
	if k == nil {
		t.Suppress()
		return
	}
	input := t.fingerprint()
	if old := k.get(key); old.Table != nil && old.input == input {
		t.state = old.state
	} else {
		t.Suppress()
	}
	k.mu.Lock()
	defer k.mu.Unlock()
	k.tables[key] = keptTable{&Table{size: t.size, stride: t.stride, state: t.state, signs: t.signs}, input, true}
}

var fingerprintSeed = maphash.MakeSeed()

// fingerprint returns a hash of all that Suppress reads and that the table's key does not determine.
func (t *Table) fingerprint() uint64 {
	data := make([]byte, 0, 3*len(t.counts))
	for i, n := range t.counts {
		if data = append(binary.AppendVarint(data, int64(n)), byte(t.state[i])); t.bounds != nil {
			data = append(data, byte(t.bounds[i]))
		}
	}
	return maphash.Bytes(fingerprintSeed, data)
}

// NewCache returns a Cache for r. It takes over the tables of old, which may be nil. Those that reach the first
// month in which the two regions differ are counted again, but searched only if their counts have changed.
func NewCache(r *indicator.Region, old *Cache) *Cache {
	c := &Cache{region: r}
	if old == nil || len(old.region.Parts) != len(r.Parts) {
		return c
	}
	changed := ^population.Period(0)
	for i, p := range r.Parts {
		changed = min(changed, p.FirstDifference(old.region.Parts[i]))
	}
	old.mu.Lock()
	defer old.mu.Unlock()
	if old.kept == nil {
		return c
	}
	old.kept.mu.Lock()
	defer old.kept.mu.Unlock()
	c.parts, c.kept = old.parts, &keptTables{tables: make(map[tableKey]keptTable)}
	for key, t := range old.kept.tables {
		last := key.months.To
		if key.part != 0 { // a breakdown of events inherits from the table of their whole year
			last = report.YearOf(last).To
		}
		t.current = t.current && last < changed
		c.kept.tables[key] = t
	}
	return c
}

// NewFilter is like NewFilter(r, nil). The parts of r must be among those of the region of c.
// The caller must not call SetInner or SetEditions on the result.
func (c *Cache) NewFilter(r *indicator.Region) *Filter {
	f := NewFilter(r, nil)
	if c == nil {
		return f
	}
	var parts []string
	for _, p := range f.parts {
		parts = append(parts, p.Code)
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.kept == nil || !slices.Equal(c.parts, parts) {
		c.parts, c.kept = parts, &keptTables{tables: make(map[tableKey]keptTable)}
	}
	f.kept = c.kept
	return f
}

package disclosure

import (
	"maps"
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

// keptTables holds suppressed tables without their counts.
type keptTables struct {
	mu     sync.Mutex
	tables map[tableKey]*Table
}

func (k *keptTables) get(key tableKey) *Table {
	if k == nil {
		return nil
	}
	k.mu.Lock()
	defer k.mu.Unlock()
	return k.tables[key]
}

func (k *keptTables) put(key tableKey, t *Table) {
	if k == nil {
		return
	}
	k.mu.Lock()
	defer k.mu.Unlock()
	k.tables[key] = &Table{size: t.size, stride: t.stride, state: t.state, signs: t.signs}
}

// NewCache returns a Cache for r. It takes over from old, which may be nil, the tables that end before the
// first month in which the two regions differ.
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
	c.parts, c.kept = old.parts, &keptTables{tables: maps.Clone(old.kept.tables)}
	maps.DeleteFunc(c.kept.tables, func(key tableKey, _ *Table) bool {
		// A breakdown of events inherits from the table of their whole year.
		return key.months.To >= changed || key.part != 0 && report.YearOf(key.months.To).To >= changed
	})
	return c
}

// NewFilter is like NewFilter(r, nil). The parts of r must be among those of the region of c.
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
		c.parts, c.kept = parts, &keptTables{tables: make(map[tableKey]*Table)}
	}
	f.kept = c.kept
	return f
}

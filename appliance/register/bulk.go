package register

import (
	"encoding/binary"
	"slices"
	"sync"

	"tramxa/appliance/population"
	"tramxa/appliance/population/kin"
)

// A Slot holds a cache of data that another package derives from a register. Views of the same
// journal may share one. The zero value is empty.
type Slot struct {
	once  sync.Once
	cache any
}

// Get returns the cache in s. If s is empty, it first stores the result of create.
func (s *Slot) Get(create func() any) any {
	s.once.Do(func() { s.cache = create() })
	return s.cache
}

// UseSlot makes v share s with the other views of the same rows.
func (v *View) UseSlot(s *Slot) { v.book.slot = s }

// slot returns the slot set by UseSlot, or else one of v's own. It returns nil for the view of a Tx,
// whose records may be rolled back.
func (v *View) slot() *Slot {
	if v.book.slot == nil && v.book.inForce == 0 {
		v.book.slot = new(Slot)
	}
	return v.book.slot
}

// Derived returns the cache that v shares with the other views of the same rows. If there is none yet, it first
// stores the result of create. For the view of a Tx it returns nil, unless SetDerived was called.
func (v *View) Derived(create func() any) any {
	s := v.slot()
	if s == nil {
		return nil
	}
	return s.Get(create)
}

// SetDerived gives v a cache of its own, which Derived then returns.
func (v *View) SetDerived(cache any) {
	s := new(Slot)
	s.Get(func() any { return cache })
	v.UseSlot(s)
}

// BeginBulk prepares v for reading many persons and their relatives, until EndBulk. No record may be
// applied meanwhile. If all is true, it loads the encoded rows of all persons and households and a bounded part of the
// entries, which takes a few hundred bytes per person and is much faster than looking each row up.
func (v *View) BeginBulk(all bool) error {
	b := v.book
	if err := b.ready(nil); err != nil {
		return err
	}
	b.kinLinks = make(map[population.ID][]kin.DatedLink)
	v.CacheRows()
	if !all {
		return nil
	}
	if err := b.load(b.refsOfType(population.TypePerson), b.refsOfType(population.TypeHousehold)); err != nil {
		return err
	}
	return b.loadRecords()
}

// CacheRows makes a read-only view remember the rows that it has read lately. It suits a caller that asks several
// questions about the same persons.
func (v *View) CacheRows() {
	if b := v.book; b.inForce == 0 {
		b.cache.vals, b.cache.recycles = make(map[string][]byte), true
		b.liveLists = make(map[population.Ref][]population.LiveEntry)
	}
}

// maxLoadedRecords bounds the bytes that loadRecords loads. The households of the largest ward fit.
const maxLoadedRecords = 16 << 20

// loadRecords loads the oldest records, except those that a round adds for everybody each year. No bulk reader needs
// an answer, and a check is read only with its person.
func (b *book) loadRecords() error {
	t, size := &loadedTable{partial: true}, 0
	err := b.scan(b.of(tabBody, 0), true, func(r row) (bool, error) {
		if len(r.key) != 13 {
			return false, ErrRow
		}
		rec, err := parseRecord(binary.BigEndian.Uint64(r.key[5:]), r.val)
		switch population.Kind(rec.Envelope.Kind) {
		case population.KindRoundAnswered, population.KindRoundChanged, population.KindHealthChecked:
		default:
			t.add(rec.Seq, r.val)
			size += len(r.key) + len(r.val)
		}
		return size < maxLoadedRecords, err
	})
	b.cache.loaded[tabBody] = t
	return err
}

// BeginBulkStates is like BeginBulk(true), but loads no entries and so takes about half the memory.
func (v *View) BeginBulkStates() error {
	if err := v.BeginBulk(false); err != nil {
		return err
	}
	return v.book.load()
}

func (k key) refsOfType(t population.EntityType) []byte { return append(k.of(tabRefs, 1), byte(t)) }

// load loads the states of persons and households, the small tables, and the rows with the given prefixes.
func (b *book) load(prefixes ...[]byte) error {
	prefixes = append(prefixes, b.refsOfType(population.TypeHealth), b.refsOfType(population.TypeChildren))
	for _, t := range []table{tabLinks, tabPerson, tabHousehold, tabMembers, tabChildren, tabHealth} {
		prefixes = append(prefixes, b.of(t, 0))
	}
	loaded := new(loadedTables)
	for _, prefix := range prefixes {
		t := new(loadedTable)
		err := b.scan(prefix, true, func(r row) (bool, error) {
			if len(r.key) != len(prefix)+8 {
				return false, ErrRow
			}
			t.add(binary.BigEndian.Uint64(r.key[len(prefix):]), r.val)
			return true, nil
		})
		if err != nil {
			return err
		}
		t.numbers, t.rows = slices.Clone(t.numbers), slices.Clone(t.rows) // drop the spare capacity
		loaded[prefix[len(prefix)-1]] = t
	}
	b.cache.loaded = loaded
	return nil
}

// UnloadTables releases the rows that BeginBulk(true) has loaded. The bulk read continues with lookups.
func (v *View) UnloadTables() { v.book.cache.loaded = nil }

// EndBulk releases the memory of BeginBulk.
func (v *View) EndBulk() {
	b := v.book
	b.kinLinks, b.liveLists, b.cache.loaded = nil, nil, nil
	if b.inForce == 0 {
		b.cache = readCache{}
	}
}

// loadedTables holds tables whose keys end in one number. Its index is the byte before that number: the
// table, or the entity type in tabRefs. The two ranges do not overlap.
type loadedTables [256]*loadedTable

// A loadedTable holds the rows of a table, sorted by the number in their keys.
type loadedTable struct {
	numbers []uint64
	rows    []loadedRow
	chunks  [][]byte
	last    int  // index of the last lookup; the next one is usually near it
	partial bool // the database may have other rows
}

// A loadedRow begins where the previous row of its chunk ends.
type loadedRow struct{ chunk, end uint32 }

func (t *loadedTable) add(n uint64, val []byte) {
	last := len(t.chunks) - 1
	if last < 0 || len(t.chunks[last])+len(val) > cap(t.chunks[last]) {
		last++
		size := 1024 << min(last, 8) // chunks double from 1 KiB to 256 KiB
		t.chunks = append(t.chunks, make([]byte, 0, max(len(val), size)))
	}
	t.chunks[last] = append(t.chunks[last], val...)
	t.numbers, t.rows = append(t.numbers, n), append(t.rows, loadedRow{uint32(last), uint32(len(t.chunks[last]))})
}

// get returns the value of a row, or nil if it does not exist. ok is false if l cannot tell.
func (l *loadedTables) get(key []byte) (val []byte, ok bool) {
	// A key has the station (4 bytes), the table (1), in tabRefs an entity type (1), and the number (8).
	endsInNumber := len(key) == 13 || len(key) == 14 && table(key[4]) == tabRefs
	if l == nil || !endsInNumber {
		return nil, false
	}
	t := l[key[len(key)-9]]
	if t == nil {
		return nil, false
	}
	n := binary.BigEndian.Uint64(key[len(key)-8:])
	// Search only the rows around the last lookup if n is in their range.
	const nearby = 8
	from, to := max(0, t.last-nearby), min(len(t.numbers), t.last+nearby)
	if from == to || n < t.numbers[from] || n > t.numbers[to-1] {
		from, to = 0, len(t.numbers)
	}
	i, found := slices.BinarySearch(t.numbers[from:to], n)
	t.last = from + i
	if !found {
		return nil, !t.partial
	}
	return t.value(t.last), true
}

func (t *loadedTable) value(i int) []byte {
	r, from := t.rows[i], uint32(0)
	if i > 0 && t.rows[i-1].chunk == r.chunk {
		from = t.rows[i-1].end
	}
	return t.chunks[r.chunk][from:r.end:r.end]
}

// maxKinLinks bounds the number of households whose inferred links are cached.
const maxKinLinks = 1 << 13

// CachedLinks implements [kin.LinkCache]. It caches only between BeginBulk and EndBulk.
func (v *View) CachedLinks(household population.ID, infer func() []kin.DatedLink) []kin.DatedLink {
	cache := v.book.kinLinks
	links, ok := cache[household]
	if ok {
		return links
	}
	links = infer()
	if cache != nil {
		if len(cache) == maxKinLinks {
			clear(cache)
		}
		cache[household] = links
	}
	return links
}

// PersonIDs returns the sorted ids of all persons that any entry refers to, even an annulled one.
func (v *View) PersonIDs() []population.ID {
	ids := slices.Concat(v.entities(population.TypePerson), v.entities(population.TypeHealth), v.entities(population.TypeChildren))
	slices.Sort(ids)
	return slices.Compact(ids)
}

// Revisions returns the sorted sequence numbers of the records that add, amend, annul or restore an entry
// about an entity.
func (v *View) Revisions(ref population.Ref) []uint64 {
	seqs, err := v.book.list(v.book.refs(ref))
	for i := 0; i < len(seqs) && err == nil; i++ {
		var l links
		l, err = v.book.links(seqs[i])
		for _, seq := range append(l.annuls, l.amends...) {
			if !slices.Contains(seqs, seq) {
				seqs = append(seqs, seq)
			}
		}
	}
	v.setErr(err)
	slices.Sort(seqs)
	return seqs
}

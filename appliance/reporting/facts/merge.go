package facts

import (
	"bytes"
	"cmp"
	"slices"
	"sort"
	"sync"
	"unsafe"

	"tramxa/appliance/lib/memlimit"
	"tramxa/appliance/population"
)

// merge returns the rows of old, except those of the stale persons, together with the rows of fresh,
// in canonical order. The tables of fresh need not be sorted, but each person's rows must be in the order
// in which they were derived. It modifies fresh.
func merge(old, fresh *Facts, stale []population.ID) *Facts {
	drop := make([]bool, len(old.Persons))
	for _, id := range stale {
		drop[old.PersonIndex(id)] = true
	}
	gone := new(positions)
	removed := old.rowsOf(drop, fresh, gone)
	// Until mergeTable replaces it with the new index, an element says whether a row uses the old one.
	o, n := newIndexMaps(old), newIndexMaps(fresh)
	n.markUsed(fresh, make([]bool, len(fresh.Persons)))
	o.markUsed(removed, make([]bool, len(old.Persons)))
	byID := func(a, b *population.ID) int { return cmp.Compare(*a, *b) }
	// Usually the fresh rows use all that the removed ones did, and the other rows need not be read.
	if !markKept(old.Persons, fresh.Persons, o.persons, n.persons, byID) || !markKept(old.Households, fresh.Households, o.households, n.households, byID) ||
		!markKept(old.Areas, fresh.Areas, o.areas, n.areas, byID) || !markKept(old.Details, fresh.Details, o.details, n.details, compareDetails) {
		o = newIndexMaps(old)
		o.markUsed(old, drop)
	}
	f := &Facts{
		Seq: fresh.Seq, Level: fresh.Level, Opening: fresh.Opening, places: new(placesCache), memos: new(sync.Map),
		Persons:    mergeTable(old.Persons, fresh.Persons, o.persons, n.persons, byID),
		Households: mergeTable(old.Households, fresh.Households, o.households, n.households, byID),
		Areas:      mergeTable(old.Areas, fresh.Areas, o.areas, n.areas, byID),
		Details:    mergeTable(old.Details, fresh.Details, o.details, n.details, compareDetails),
	}
	m := rowMerger{old: o, fresh: n, oldIDs: old.Persons, newIDs: f.Persons}
	m.same = isIdentity(o.persons) && isIdentity(o.households) && isIdentity(o.areas)
	f.Residents = mergeRows(m, old.Residents, fresh.Residents, gone.residents)
	f.Visitors = mergeRows(m, old.Visitors, fresh.Visitors, gone.visitors)
	f.recorded = mergeRows(m, old.recorded, fresh.recorded, gone.recorded)
	f.revisions = mergeRows(m, old.revisions, fresh.revisions, gone.revisions)
	for kind := range f.links {
		m.old.others, m.fresh.others = o.linked(kind), n.linked(kind)
		f.links[kind] = mergeRows(m, old.links[kind], fresh.links[kind], gone.links[kind])
	}
	m.same = m.same && isIdentity(o.details)
	f.Events = mergeEvents(m, old.Events, fresh.Events, gone.events)
	f.rowCounts = make([]int32, len(f.Persons))
	if old.rowCounts != nil && isIdentity(o.persons) {
		copy(f.rowCounts, old.rowCounts)
		removed.countRows(f.rowCounts, -1)
		fresh.countRows(f.rowCounts, 1)
	} else {
		f.countRows(f.rowCounts, 1)
	}
	f.sumRecorded()
	f.deferHealthList()
	f.inheritTallies(old, removed, fresh)
	return f
}

func (f *Facts) sumRecorded() {
	for _, r := range f.recorded {
		f.Recorded |= r.Recorded &^ recordedManMethod
	}
}

// compareDetails orders details by rank and then by their bytes. All fields but the first are made of single bytes, so
// there is no padding before the end of the last.
func compareDetails(a, b *Detail) int {
	if c := cmp.Compare(a.rank(), b.rank()); c != 0 {
		return c
	}
	const size = unsafe.Offsetof(a.After) + unsafe.Sizeof(a.After)
	return bytes.Compare((*[size]byte)(unsafe.Pointer(a))[:], (*[size]byte)(unsafe.Pointer(b))[:])
}

// rank puts the yearly checks just after the zero value. They are most of an old book's events, and a new detail
// before theirs, such as a birth's weight, would renumber them all.
func (d *Detail) rank() int {
	switch {
	case d.Entry == 0:
		return 0
	case d.What >= CheckElderly:
		return 1
	}
	return 2
}

// indexMaps maps the indexes into the tables of one Facts to those of another.
type indexMaps struct {
	persons, households, areas, details []uint32
	others                              []uint32 // for link.Other: persons or households
}

func newIndexMaps(f *Facts) *indexMaps {
	return &indexMaps{
		persons: make([]uint32, len(f.Persons)), households: make([]uint32, len(f.Households)),
		areas: make([]uint32, len(f.Areas)), details: make([]uint32, len(f.Details)),
	}
}

// linked returns the map for the Other field of a kind of link.
func (m *indexMaps) linked(kind int) []uint32 {
	if kind == toHousehold {
		return m.households
	}
	return m.persons
}

// markUsed sets the elements of m to 1 that the rows of f use, ignoring the rows of the persons in drop.
func (m *indexMaps) markUsed(f *Facts, drop []bool) {
	for _, spells := range []Spells{f.Residents, f.Visitors} {
		for i := range spells {
			if s := &spells[i]; !drop[s.Person] {
				m.persons[s.Person], m.households[s.Household], m.areas[s.Area] = 1, 1, 1
			}
		}
	}
	for e := range f.Events.All() {
		if !drop[e.Person] {
			m.persons[e.Person], m.persons[e.Mother], m.details[e.Detail] = 1, 1, 1
			m.households[e.Household], m.households[e.FromHousehold], m.areas[e.Area], m.areas[e.FromArea] = 1, 1, 1, 1
		}
	}
	for _, r := range f.recorded {
		if !drop[r.Person] {
			m.persons[r.Person] = 1
		}
	}
	for _, r := range f.revisions {
		if !drop[r.Person] {
			m.persons[r.Person] = 1
		}
	}
	for kind, links := range f.links {
		others := m.linked(kind)
		for _, l := range links {
			if !drop[l.Person] {
				m.persons[l.Person], others[l.Other] = 1, 1
			}
		}
	}
}

// markKept reports whether every used value of old, which is sorted, is also a used value of fresh. If so,
// it marks all of old as used.
func markKept[T any](old, fresh []T, oldMap, freshMap []uint32, compare func(a, b *T) int) bool {
	for i := 1; i < len(fresh) && len(old) > 1; i++ {
		if freshMap[i] == 0 {
			continue
		}
		if at, ok := sort.Find(len(old), func(j int) int { return compare(&fresh[i], &old[j]) }); ok {
			oldMap[at] = 0
		}
	}
	if slices.Contains(oldMap[1:], 1) {
		return false
	}
	for i := range oldMap {
		oldMap[i] = 1
	}
	return true
}

func isIdentity(indexes []uint32) bool {
	for i, n := range indexes {
		if n != uint32(i) {
			return false
		}
	}
	return true
}

// mergeTable returns the sorted union of the zero value and the used values of old, which is sorted, and
// of fresh. It replaces each nonzero element of oldMap and freshMap with the value's index in the result.
func mergeTable[T comparable](old, fresh []T, oldMap, freshMap []uint32, compare func(a, b *T) int) []T {
	var order []uint32
	for i := 1; i < len(fresh); i++ {
		if freshMap[i] != 0 {
			order = append(order, uint32(i))
		}
	}
	slices.SortFunc(order, func(a, b uint32) int { return compare(&fresh[a], &fresh[b]) })
	find := func(i uint32) (int, bool) {
		return sort.Find(len(old), func(j int) int { return compare(&fresh[i], &old[j]) })
	}
	if !slices.Contains(oldMap[1:], 0) && !slices.ContainsFunc(order, func(i uint32) bool { _, ok := find(i); return !ok }) {
		for i := range oldMap {
			oldMap[i] = uint32(i)
		}
		for _, i := range order {
			at, _ := find(i)
			freshMap[i] = uint32(at)
		}
		freshMap[0] = 0
		return old
	}
	table := make([]T, 1, len(old)+len(order))
	add := func(value *T) uint32 {
		if table[len(table)-1] != *value {
			table = append(table, *value)
		}
		return uint32(len(table) - 1)
	}
	oldMap[0], freshMap[0] = 0, 0
	for i := 1; i < len(old); i++ {
		if oldMap[i] == 0 {
			continue
		}
		for ; len(order) > 0 && compare(&fresh[order[0]], &old[i]) < 0; order = order[1:] {
			freshMap[order[0]] = add(&fresh[order[0]])
		}
		oldMap[i] = add(&old[i])
	}
	for _, i := range order {
		freshMap[i] = add(&fresh[i])
	}
	return table
}

// A row is a pointer to a row of a Facts.
type row[T any] interface {
	*T
	// key returns the row's sort key, whose last part is the index of its person.
	key() (uint64, uint32)
	renumber(*indexMaps)
}

func (s *Spell) key() (uint64, uint32)          { return uint64(s.To)<<16 | uint64(s.From), s.Person }
func (e *Event) key() (uint64, uint32)          { return uint64(e.Period)<<32 | uint64(e.Seq), e.Person }
func (r *personRecorded) key() (uint64, uint32) { return 0, r.Person }
func (r *revision) key() (uint64, uint32)       { return 0, r.Person }
func (l *link) key() (uint64, uint32)           { return 0, l.Person }

func (s *Spell) renumber(m *indexMaps) {
	s.Person, s.Household, s.Area = m.persons[s.Person], m.households[s.Household], uint16(m.areas[s.Area])
}

// renumber replaces e's indexes into the tables with those that m maps them to.
func (e *Event) renumber(m *indexMaps) {
	e.Person, e.Mother = m.persons[e.Person], m.persons[e.Mother]
	e.Detail = m.details[e.Detail]
	e.Household, e.FromHousehold = m.households[e.Household], m.households[e.FromHousehold]
	e.Area, e.FromArea = uint16(m.areas[e.Area]), uint16(m.areas[e.FromArea])
}

func (r *personRecorded) renumber(m *indexMaps) { r.Person = m.persons[r.Person] }
func (r *revision) renumber(m *indexMaps)       { r.Person = m.persons[r.Person] }
func (l *link) renumber(m *indexMaps)           { l.Person, l.Other = m.persons[l.Person], m.others[l.Other] }

type rowMerger struct {
	old, fresh     *indexMaps
	oldIDs, newIDs []population.ID // the tables of persons before and after the merge
	same           bool            // old changes no index in the rows
}

// mergeRows returns the renumbered rows of old, except those at the indexes gone, and of fresh, sorted by key.
// old must be sorted. If the result equals old, it is old.
func mergeRows[S ~[]T, T comparable, P row[T]](m rowMerger, old, fresh S, gone []int) S {
	for i := range fresh {
		P(&fresh[i]).renumber(m.fresh)
	}
	order := sortedKeys[S, T, P](fresh)
	if len(old) == 0 && len(fresh) > 0 { // a ward has no memory for a sorted copy
		permute(fresh, order)
		return fresh
	}
	for m.same && len(gone) > 0 && len(order) > 0 && old[gone[0]] == fresh[order[0].at] {
		gone, order = gone[1:], order[1:]
	}
	if m.same && len(gone)+len(order) == 0 {
		return old
	}
	// place returns the index of the first row of old, from start on, that sorts after k.
	place := func(start int, k sortKey) int {
		return start + sort.Search(len(old)-start, func(i int) bool {
			major, person := P(&old[start+i]).key()
			return major > k.major || major == k.major && m.oldIDs[person] > m.newIDs[k.person]
		})
	}
	next, size := len(old), len(old)-len(gone)+len(order) // the rows before next stay in place
	if len(gone) > 0 {
		next = gone[0]
	}
	if len(order) > 0 {
		next = min(next, place(0, order[0]))
	}
	memlimit.MakeRoom[T](size)
	// In this form, the compiler does not first clear the part that it copies.
	kept := old[:next]
	rows := make(S, size)
	copy(rows, kept)
	rows = rows[:next]
	for i := 0; i < next && !m.same; i++ {
		P(&rows[i]).renumber(m.old)
	}
	keepUntil := func(end int) {
		start := len(rows)
		for ; len(gone) > 0 && gone[0] < end; gone = gone[1:] {
			rows, next = append(rows, old[next:gone[0]]...), gone[0]+1
		}
		rows, next = append(rows, old[next:end]...), end
		for i := start; i < len(rows) && !m.same; i++ {
			P(&rows[i]).renumber(m.old)
		}
	}
	for _, k := range order {
		keepUntil(place(next, k))
		rows = append(rows, fresh[k.at])
	}
	keepUntil(len(old))
	return rows
}

// A sortKey holds the key of the row with the index at.
type sortKey struct {
	major      uint64
	person, at uint32
}

// sortedKeys returns the keys of rows in stable order.
func sortedKeys[S ~[]T, T any, P row[T]](rows S) []sortKey {
	memlimit.MakeRoom[sortKey](len(rows))
	order := make([]sortKey, len(rows))
	for i := range rows {
		major, person := P(&rows[i]).key()
		order[i] = sortKey{major, person, uint32(i)}
	}
	slices.SortFunc(order, func(a, b sortKey) int {
		return cmp.Or(cmp.Compare(a.major, b.major), cmp.Compare(a.person, b.person), cmp.Compare(a.at, b.at))
	})
	return order
}

// permute puts rows into the given order, which it overwrites.
func permute[T any](rows []T, order []sortKey) {
	for start := range uint32(len(rows)) {
		first, to := rows[start], start
		for from := order[to].at; from != start; from = order[to].at {
			rows[to], order[to].at = rows[from], to
			to = from
		}
		rows[to], order[to].at = first, to
	}
}

// sortedRows returns a copy of rows in canonical order.
func sortedRows[S ~[]T, T any, P row[T]](rows S) S {
	sorted := make(S, len(rows))
	for i, k := range sortedKeys[S, T, P](rows) {
		sorted[i] = rows[k.at]
	}
	return sorted
}

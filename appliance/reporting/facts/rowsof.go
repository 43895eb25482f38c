package facts

import (
	"cmp"
	"maps"
	"slices"
	"sort"
	"unsafe"

	"tramxa/appliance/population"
)

// positions holds the ascending indexes of some rows of a Facts.
type positions struct {
	residents, visitors, recorded, revisions []int
	events                                   map[int][]int // by the index of the block
	links                                    [linkKinds][]int
}

// rowsOf returns the tables of f with only the rows of a set of persons, and stores their indexes in at.
// It is fast if like, which has other tables, holds a later version of these persons' spells and events.
func (f *Facts) rowsOf(set []bool, like *Facts, at *positions) *Facts {
	part := f.tables()
	at.events = make(map[int][]int)
	if f.findLike(like, set, at) {
		part.Residents, part.Visitors = rowsAt(f.Residents, at.residents), rowsAt(f.Visitors, at.visitors)
	} else {
		part.Residents, at.residents = selectRows(f.Residents, set)
		part.Visitors, at.visitors = selectRows(f.Visitors, set)
		for n, block := range f.Events {
			_, at.events[n] = selectRows(block, set)
		}
	}
	for _, n := range slices.Sorted(maps.Keys(at.events)) {
		if len(at.events[n]) > 0 {
			part.Events = append(part.Events, rowsAt(f.Events[n], at.events[n]))
		}
	}
	part.recorded, at.recorded = searchRows(f.recorded, set)
	part.revisions, at.revisions = searchRows(f.revisions, set)
	for kind := range f.links {
		part.links[kind], at.links[kind] = searchRows(f.links[kind], set)
	}
	return part
}

// maxLike is the number of rows above which reading all others is faster than searching for each.
const maxLike = 2000

// findLike stores in at the indexes of the spells and events of a set of persons that sort where those of like do,
// or would if the spells had not ended. It reports whether these persons have no others.
func (f *Facts) findLike(like *Facts, set []bool, at *positions) bool {
	if f.rowCounts == nil || len(like.Residents)+len(like.Visitors)+like.Events.len() > maxLike {
		return false
	}
	var spells []sortKey
	add := func(keys *[]sortKey, major uint64, person uint32) {
		if person = f.PersonIndex(like.Persons[person]); set[person] {
			*keys = append(*keys, sortKey{major: major, person: person})
		}
	}
	for _, s := range slices.Concat(like.Residents, like.Visitors) {
		for _, s.To = range [...]population.Period{s.To, Open} {
			major, person := s.key()
			add(&spells, major, person)
		}
	}
	at.residents, at.visitors = findKeys(f.Residents, spells), findKeys(f.Visitors, spells)
	found := len(at.residents) + len(at.visitors)
	for _, block := range like.Events {
		n, ok := f.Events.search(block[0].block())
		if !ok {
			continue
		}
		var events []sortKey
		for i := range block {
			major, person := block[i].key()
			add(&events, major, person)
		}
		at.events[n] = findKeys(f.Events[n], events)
		found += len(at.events[n])
	}
	want := 0
	for person := range members(set) {
		want += int(f.rowCounts[person])
	}
	return found == want
}

// findKeys returns the ascending indexes of the sorted rows that have one of the keys.
func findKeys[S ~[]T, T any, P row[T]](rows S, keys []sortKey) (at []int) {
	for _, k := range keys {
		compare := func(i int) int {
			major, person := P(&rows[i]).key()
			return cmp.Or(cmp.Compare(k.major, major), cmp.Compare(k.person, person))
		}
		for i, _ := sort.Find(len(rows), compare); i < len(rows) && compare(i) == 0; i++ {
			at = append(at, i)
		}
	}
	slices.Sort(at)
	return slices.Compact(at)
}

func rowsAt[S ~[]T, T any](rows S, at []int) (part S) {
	for _, i := range at {
		part = append(part, rows[i])
	}
	return part
}

// countRows adds n to the count of its person for each spell and event of f.
func (f *Facts) countRows(counts []int32, n int32) {
	for _, spells := range []Spells{f.Residents, f.Visitors} {
		for i := range spells {
			counts[spells[i].Person] += n
		}
	}
	for e := range f.Events.All() {
		counts[e.Person] += n
	}
}

// tables returns f without its rows.
func (f *Facts) tables() *Facts {
	return &Facts{
		Seq: f.Seq, Level: f.Level, Opening: f.Opening, Recorded: f.Recorded, healthList: f.healthList,
		Persons: f.Persons, Households: f.Households, Areas: f.Areas, Details: f.Details,
	}
}

// Every kind of row begins with the index of its person, or this does not compile.
const _ = -(unsafe.Offsetof(Spell{}.Person) + unsafe.Offsetof(Event{}.Person) + unsafe.Offsetof(personRecorded{}.Person) +
	unsafe.Offsetof(revision{}.Person) + unsafe.Offsetof(link{}.Person))

// selectRows returns the rows of a set of persons, and their indexes. It does not call key, which is not
// inlined in generic code.
func selectRows[S ~[]T, T any, _ row[T]](rows S, set []bool) (part S, at []int) {
	for i := range rows {
		if set[*(*uint32)(unsafe.Pointer(&rows[i]))] {
			part, at = append(part, rows[i]), append(at, i)
		}
	}
	return part, at
}

// searchRows is like selectRows for rows that are sorted by person. It reads few of the others.
func searchRows[S ~[]T, T any, P row[T]](rows S, set []bool) (part S, at []int) {
	personAt := func(i int) uint32 {
		_, person := P(&rows[i]).key()
		return person
	}
	for person := range members(set) {
		for i := sort.Search(len(rows), func(i int) bool { return personAt(i) >= person }); i < len(rows) && personAt(i) == person; i++ {
			part, at = append(part, rows[i]), append(at, i)
		}
	}
	return part, at
}

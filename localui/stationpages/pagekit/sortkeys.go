package pagekit

import (
	"slices"
	"sync"

	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/localui"
)

// A PersonKey is a value of a person by which a list can be sorted.
type PersonKey int

// The values of PersonKey.
const (
	ByName PersonKey = iota + 1
	ByBirth
	ByHousehold
)

// of returns the sort key of p, or "" if p is nil.
func (k PersonKey) of(book *register.View, p *population.Person) string {
	switch {
	case p == nil:
		return ""
	case k == ByName:
		return localui.NameSortKey(p.Name)
	case k == ByBirth:
		return p.Born.String()
	}
	return localui.SortKey(HouseholdName(book, p))
}

// maxLookups is the number of persons above which reading all of a ward in order is faster than looking each up.
const maxLookups = 10_000

// ofAll returns the sort keys of persons, whose ids are sorted.
func (k PersonKey) ofAll(book *register.View, ids []population.ID) []string {
	book.CacheRows()
	if len(ids) > maxLookups {
		if keys, err := k.scan(book, ids); err == nil { // after an error, the lookups record it in book
			return keys
		}
	}
	keys := make([]string, len(ids))
	for i, id := range ids {
		keys[i] = k.of(book, book.Person(id))
	}
	return keys
}

// scan is like ofAll, but reads all persons. It computes a key that several share only once.
func (k PersonKey) scan(book *register.View, ids []population.ID) ([]string, error) {
	homes := make(map[population.ID]string)
	if k == ByHousehold {
		err := book.Households(func(h *population.Household) bool {
			homes[h.ID] = localui.SortKey(localui.HouseholdLabel(book, h))
			return true
		})
		if err != nil {
			return nil, err
		}
	}
	keys, names := make([]string, len(ids)), make(map[string]string)
	err := book.Persons(func(p *population.Person) bool {
		i, listed := slices.BinarySearch(ids, p.ID)
		switch {
		case !listed:
		case k == ByHousehold && p.Active():
			keys[i] = homes[p.Household()]
		case k == ByName:
			if keys[i] = names[p.Name]; keys[i] == "" {
				keys[i] = k.of(book, p)
				names[p.Name] = keys[i]
			}
		default:
			keys[i] = k.of(book, p)
		}
		return true
	})
	return keys, err
}

// PersonOrder returns the Column.Order of a list of count rows, each about one person. It reads nothing until
// the list is sorted by that column.
func (s *Station) PersonOrder(book *register.View, by PersonKey, count int, person func(i int) population.ID) func(i int) string {
	if !usesCache(book, count) {
		return func(i int) string { return by.of(book, book.Person(person(i))) }
	}
	var ranks []uint32
	var keys []string
	return func(i int) string {
		if ranks == nil {
			ranks, keys = s.sortKeys.get(book.Whole(), by, count, person)
		}
		return keys[ranks[i]]
	}
}

// PersonRanks is like PersonOrder for Column.Ranks. It returns nil if the list must be sorted by Column.Order.
func (s *Station) PersonRanks(book *register.View, by PersonKey, count int, person func(i int) population.ID) func() []uint32 {
	if !usesCache(book, count) {
		return nil
	}
	return func() []uint32 {
		ranks, _ := s.sortKeys.get(book.Whole(), by, count, person)
		return ranks
	}
}

// usesCache reports whether a list is long enough for the sortKeyCache. A limited view must not sort by the keys of
// persons that it hides.
func usesCache(book *register.View, count int) bool {
	return count > localui.RowsPerPage && book.OnlyAreas() == nil
}

// A sortKeyCache holds the sort keys of the persons of long lists, so that a page reads only its own rows and the
// persons who have changed.
type sortKeyCache struct {
	mu    sync.Mutex
	byKey [ByHousehold + 1]*cachedKeys
}

type cachedKeys struct {
	*keyTable
	stamp register.Stamp
}

// get returns a sorted table of keys, and the index in it of each of count persons in book. The caller must not
// modify the table.
func (c *sortKeyCache) get(book *register.View, by PersonKey, count int, person func(i int) population.ID) (ranks []uint32, keys []string) {
	c.mu.Lock()
	defer c.mu.Unlock()
	now := book.Stamp()
	known := c.byKey[by]
	c.byKey[by] = nil // so that an error or a panic leaves no half-updated keys
	t := newKeyTable()
	read := func(ids []population.ID) {
		slices.Sort(ids)
		ids = slices.Compact(ids)
		t.set(ids, by.ofAll(book, ids))
	}
	if known != nil && now.Since(known.stamp) != register.Rebuild {
		if changed, ok := changedSince(book, by, known.stamp.Seq, len(known.ids)/4); ok {
			t = known.keyTable
			read(changed)
		}
	}
	ranks = make([]uint32, count)
	if missing := t.lookUp(ranks, person); missing != nil {
		read(missing)
		t.lookUp(ranks, person)
	}
	if book.Err() == nil {
		c.byKey[by] = &cachedKeys{t, now}
	}
	return ranks, t.keys
}

// changedSince returns the persons whose keys the records after seq may have changed. ok is false if the caller
// must discard all keys, which is also faster if the records affect more than limit entries.
func changedSince(book *register.View, by PersonKey, seq uint64, limit int) (ids []population.ID, ok bool) {
	if book.ChangesExceed(seq, limit) {
		return nil, false
	}
	ok = true
	err := book.ChangesSince(seq, func(c register.Change) bool {
		for _, r := range c.Refs {
			switch {
			case r.Type == population.TypePerson:
				ids = append(ids, r.ID)
			case r.Type == population.TypeHousehold && by == ByHousehold: // a new number changes no person
				ids = append(ids, book.Members(r.ID)...)
			case r.Type == population.TypeArea && by == ByHousehold:
				ok = false
			}
		}
		return ok
	})
	return ids, ok && err == nil
}

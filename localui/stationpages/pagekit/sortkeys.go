package pagekit

import (
	"sync"

	"tramxa/appliance/lib/badblocks"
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

// of returns the sort key of a person, or "" if book lacks or hides her.
func (k PersonKey) of(book *register.View, id population.ID) string {
	p := book.Person(id)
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

// PersonOrder returns the Column.Order of a list of count rows, each about one person. It reads nothing until
// the list is sorted by that column.
func (s *Station) PersonOrder(book *register.View, by PersonKey, count int, person func(i int) population.ID) func(i int) string {
	// A short list must not evict the keys of a long one. A limited view must not sort by the keys of persons that it hides.
	if count <= localui.RowsPerPage || book.OnlyAreas() != nil {
		return func(i int) string { return by.of(book, person(i)) }
	}
	keys := sync.OnceValue(func() []string { return s.sortKeys.get(book.Whole(), by, count, person) })
	return func(i int) string { return keys()[i] }
}

// A sortKeyCache holds persons' sort keys, so that the next page of a long list reads only its own rows. It holds
// those of one PersonKey at a time, because a ward's names take over 10 MB.
type sortKeyCache struct {
	mu   sync.Mutex
	keys map[population.ID]string
	of   sortKeySource
	seq  uint64 // the keys are those after this record
}

// A sortKeySource holds what can change the keys without a new record.
type sortKeySource struct {
	by        PersonKey
	slot      *register.Slot // changes when the view is rebuilt or restored
	level     uint8          // a higher one folds the pending records
	badBlocks uint64         // a corrupt block looks like a missing person
}

// get returns the keys of count persons in book.
func (c *sortKeyCache) get(book *register.View, by PersonKey, count int, person func(i int) population.ID) []string {
	c.mu.Lock()
	defer c.mu.Unlock()
	of, seq := sortKeySource{by, book.Slot(), book.Level(), badblocks.Count()}, book.NewestSeq()
	known := c.keys
	c.keys = nil // so that an error or a panic leaves no half-updated keys
	// c.seq is ahead of a request that began before a save.
	if known == nil || of != c.of || seq < c.seq || !forgetChanged(known, book, by, c.seq) {
		known = make(map[population.ID]string, count)
	}
	keys := make([]string, count)
	for i := range keys {
		id := person(i)
		key, ok := known[id]
		if !ok {
			key = by.of(book, id)
			known[id] = key
		}
		keys[i] = key
	}
	if book.Err() == nil {
		c.keys, c.of, c.seq = known, of, seq
	}
	return keys
}

// forgetChanged deletes the keys that the records after seq may have changed. It returns false if the caller must
// discard all keys, which after an import is also faster.
func forgetChanged(keys map[population.ID]string, book *register.View, by PersonKey, seq uint64) bool {
	if book.ChangesExceed(seq, len(keys)/4) {
		return false
	}
	valid := true
	err := book.ChangesSince(seq, func(c register.Change) bool {
		for _, r := range c.Refs {
			switch {
			case r.Type == population.TypePerson:
				delete(keys, r.ID)
			case r.Type == population.TypeHousehold && by == ByHousehold: // a new number changes no person
				for _, id := range book.Members(r.ID) {
					delete(keys, id)
				}
			case r.Type == population.TypeArea && by == ByHousehold:
				valid = false
			}
		}
		return valid
	})
	return valid && err == nil
}

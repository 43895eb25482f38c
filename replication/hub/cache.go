package hub

import (
	"slices"
	"sync"

	"tramxa/appliance/journal"
	"tramxa/appliance/register"
	"tramxa/replication/fsm"
)

// resultCacheSize is the number of results cached per station. A report takes 5 to 15 kB.
const resultCacheSize = 64

// resultCache holds results computed from one station's register, least recently used first.
type resultCache struct {
	mu      sync.Mutex
	entries []cacheEntry
}

type cacheEntry struct {
	key   any
	of    bookState
	value any
}

// bookState identifies the contents of a register by its chain hash and the fold version.
type bookState struct {
	hash journal.Hash
	fold uint32
}

// CachedResult calls the function count on a station's register in v and caches the result in memory
// until the register changes or the entry is evicted. key must be comparable and cover all other inputs
// of count. The result is shared and must not be modified.
func CachedResult[T any](h *Hub, v *fsm.View, s fsm.StationRow, key any, count func(*register.View) (T, error)) (value T, err error) {
	of := bookState{hash: s.Lane[journal.LaneRegister].Hash}
	if of.fold, err = v.FoldVersion(); err != nil {
		return value, err
	}
	sh := h.cacheOf(s.Station)
	if value, ok := sh.get(key, of).(T); ok {
		return value, nil
	}
	book := v.Register(s.Station)
	value, err = count(book)
	if err = or(err, book.Err()); err == nil {
		sh.put(cacheEntry{key, of, value})
	}
	return value, err
}

func (h *Hub) cacheOf(s journal.Station) *resultCache {
	h.mu.Lock()
	defer h.mu.Unlock()
	c := h.contacts[s]
	if c.cache == nil {
		c.cache = new(resultCache)
		h.contacts[s] = c
	}
	return c.cache
}

func (s *resultCache) get(key any, of bookState) any {
	s.mu.Lock()
	defer s.mu.Unlock()
	for i, k := range s.entries {
		if k.key == key && k.of == of {
			s.entries = append(slices.Delete(s.entries, i, i+1), k)
			return k.value
		}
	}
	return nil
}

func (s *resultCache) put(k cacheEntry) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.entries = slices.DeleteFunc(s.entries, func(o cacheEntry) bool { return o.key == k.key || o.of != k.of })
	if len(s.entries) == resultCacheSize {
		s.entries = slices.Delete(s.entries, 0, 1)
	}
	s.entries = append(s.entries, k)
}

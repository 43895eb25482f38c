package columnmap

import (
	"strings"
	"sync"

	"tramxa/appliance/population"
)

// vocabulary maps lower-case words without diacritics to values. It caches raw spellings, because a
// column may have 100,000 cells but few distinct values.
type vocabulary[V any] struct {
	list map[string]V

	mu   sync.RWMutex
	seen map[string]V
}

// maxSpellings limits the cache of a vocabulary.
const maxSpellings = 1000

func (w *vocabulary[V]) of(s string) (v V, ok bool) {
	w.mu.RLock()
	v, ok = w.seen[s]
	w.mu.RUnlock()
	if ok {
		return v, true
	}
	if v, ok = w.list[population.PlainNameKey(s)]; !ok {
		return v, false
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.seen == nil {
		w.seen = make(map[string]V)
	}
	if len(w.seen) < maxSpellings {
		w.seen[strings.Clone(s)] = v
	}
	return v, true
}

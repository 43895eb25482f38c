package columnmap

import (
	"strings"
	"sync"

	"tramxa/appliance/population"
)

// vocabulary is a short list of words by Key2. It remembers the spellings met:
// a column has few, and a hundred thousand cells.
type vocabulary[V any] struct {
	list map[string]V

	mu   sync.RWMutex
	seen map[string]V
}

// maxSpellings bounds what a vocabulary remembers.
const maxSpellings = 1000

func (w *vocabulary[V]) of(s string) (v V, ok bool) {
	w.mu.RLock()
	v, ok = w.seen[s]
	w.mu.RUnlock()
	if ok {
		return v, true
	}
	if v, ok = w.list[population.Key2(s)]; !ok {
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

package fsm

import (
	"crypto/sha256"
	"sync"

	"tramxa/replication/batch"
)

// batchCache caches the most recently decoded batches. Decoding is the most expensive part of
// validation, and a batch without SubmitBatch.Cache is validated once for each transaction that
// it needs.
type batchCache struct {
	mu   sync.Mutex
	last []cachedBatch // newest at the end
}

type cachedBatch struct {
	of  [sha256.Size]byte
	b   *batch.Batch
	err error
}

// batchCacheSize bounds the memory: each batch has at most 1 MiB of records, plus their slices.
const batchCacheSize = 8

// decode is batch.Decode with a cache. The caller must not modify the result.
func (u *batchCache) decode(raw []byte) (*batch.Batch, error) {
	of := sha256.Sum256(raw)
	u.mu.Lock()
	for _, e := range u.last {
		if e.of == of {
			u.mu.Unlock()
			return e.b, e.err
		}
	}
	u.mu.Unlock()
	b, err := batch.Decode(raw)
	u.mu.Lock()
	defer u.mu.Unlock()
	if len(u.last) == batchCacheSize {
		u.last = append(u.last[:0], u.last[1:]...)
	}
	u.last = append(u.last, cachedBatch{of, b, err})
	return b, err
}

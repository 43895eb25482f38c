// Package verifycache remembers the results of costly verifications by the content that was verified.
//
// A check must read a file again to find damage, but need not decrypt and decode the same bytes again.
// Contents are compared by a fast 64-bit hash whose seed never leaves the process.
package verifycache

import (
	"hash/maphash"
	"io"
	"sync"
)

// maxEntries covers a journal of 4 GB.
const maxEntries = 1024

var seed = maphash.MakeSeed()

// A Key identifies a content and the other inputs of its verification.
type Key struct{ content, inputs uint64 }

// KeyOf returns the Key of content. inputs is all else on which the result depends, such as a cipher's key.
func KeyOf[T comparable](content []byte, inputs T) Key {
	return Key{maphash.Bytes(seed, content), maphash.Comparable(seed, inputs)}
}

// ReadKey is like KeyOf for the content of r.
func ReadKey[T comparable](r io.Reader, inputs T) (Key, error) {
	var h maphash.Hash
	h.SetSeed(seed)
	_, err := io.Copy(&h, r)
	return Key{h.Sum64(), maphash.Comparable(seed, inputs)}, err
}

// A Cache holds a bounded number of results. The zero value is empty. It is safe for concurrent use.
type Cache[V any] struct {
	mu      sync.Mutex
	results map[Key]V
}

// Get returns the result for k, if the cache has one.
func (c *Cache[V]) Get(k Key) (v V, ok bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	v, ok = c.results[k]
	return v, ok
}

// Put stores the result for k.
func (c *Cache[V]) Put(k Key, v V) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.results == nil || len(c.results) >= maxEntries {
		c.results = make(map[Key]V)
	}
	c.results[k] = v
}

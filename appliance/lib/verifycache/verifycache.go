// Package verifycache remembers the results of costly verifications by the content that was verified.
//
// A check must read a file again to find damage, but need not decrypt and decode the same bytes again.
// A process has one cache, which is safe for concurrent use.
package verifycache

import (
	"crypto/sha256"
	"io"
	"sync"
)

// maxEntries covers a journal of 4 GB. A full cache is emptied.
const maxEntries = 1024

var (
	mu      sync.Mutex
	results = make(map[Key]Result)
)

// A Key identifies a content and the other inputs of its verification.
type Key [sha256.Size]byte

// A Result is what a verification has found, in an encoding of its own.
type Result [56]byte

// ReadKey returns the Key of r's content. inputs is all else on which the result depends, such as a cipher's key.
func ReadKey(r io.Reader, inputs []byte) (Key, error) {
	h, prefix := sha256.New(), sha256.Sum256(inputs)
	h.Write(prefix[:])
	_, err := io.Copy(h, r)
	return Key(h.Sum(nil)), err
}

// Get returns the result for k, if the cache has one.
func Get(k Key) (result Result, ok bool) {
	mu.Lock()
	defer mu.Unlock()
	result, ok = results[k]
	return result, ok
}

// Put stores the result for k.
func Put(k Key, result Result) {
	mu.Lock()
	defer mu.Unlock()
	if len(results) >= maxEntries {
		clear(results)
	}
	results[k] = result
}

// Marshal encodes the cache.
func Marshal() (b []byte) {
	mu.Lock()
	defer mu.Unlock()
	for k, r := range results {
		b = append(append(b, k[:]...), r[:]...)
	}
	return b
}

// Load adds the output of Marshal to the cache. The caller must have authenticated it, and the same program must have written it.
func Load(r io.Reader) error {
	const size = len(Key{}) + len(Result{})
	b, err := io.ReadAll(io.LimitReader(r, int64(maxEntries*size)))
	for ; err == nil && len(b) >= size; b = b[size:] {
		Put(Key(b), Result(b[len(Key{}):]))
	}
	return err
}

package pagekit

import (
	"context"
	"sync"
	"time"
)

// Cache holds the result of a slow query over the whole book. It refreshes the result in the background,
// on demand, and spends at most a twentieth of the time on that.
type Cache[T any] struct {
	// Query computes the value and returns the newest record that it saw. Set it before first use.
	Query func(ctx context.Context) (value T, at uint64, err error)

	mu      sync.Mutex
	value   T
	at      uint64
	known   bool
	running chan struct{} // closed when the running refresh ends; nil if none
	took    time.Duration
	ended   time.Time
}

const cacheTimeout = 5 * time.Second

// cacheIdleFactor is the pause between refreshes, as a multiple of the last query's duration.
const cacheIdleFactor = 20

// Get returns the cached value, and starts a refresh if one is due and the value predates sequence
// number head. It waits up to five seconds if there is no value yet or newest is set.
func (b *Cache[T]) Get(head uint64, newest bool) (value T, known, refreshing bool) {
	late, cancel := context.WithTimeout(context.Background(), cacheTimeout)
	defer cancel()
	for range 2 { // a running refresh may predate the newest record
		if running := b.start(head, newest); running != nil {
			select {
			case <-running:
			case <-late.Done():
			}
		}
	}
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.value, b.known, b.running != nil
}

// Peek is like Get but never waits.
func (b *Cache[T]) Peek(head uint64) T {
	b.start(head, false)
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.value
}

// WaitFresh starts a refresh if one is due, waits for it until ctx is done, and reports whether the
// journal has grown by at most a tenth since the cached value was computed.
func (b *Cache[T]) WaitFresh(ctx context.Context, head uint64) bool {
	state := func() (ok bool, running chan struct{}) {
		b.mu.Lock()
		defer b.mu.Unlock()
		return b.known && head <= b.at+b.at/10, b.running
	}
	ok, _ := state()
	b.start(head, !ok)
	if _, running := state(); !ok && running != nil {
		select {
		case <-running:
		case <-ctx.Done():
		}
		ok, _ = state()
	}
	return ok
}

// Update changes the cached value.
func (b *Cache[T]) Update(change func(*T)) {
	b.mu.Lock()
	defer b.mu.Unlock()
	change(&b.value)
}

// start starts a refresh if one is due. It returns a channel to wait on, or nil if the cached
// value suffices.
func (b *Cache[T]) start(head uint64, newest bool) <-chan struct{} {
	b.mu.Lock()
	defer b.mu.Unlock()
	newest = !b.known || newest && b.at < head
	if b.running == nil && (newest || b.at < head && time.Since(b.ended) > cacheIdleFactor*b.took) {
		b.running = make(chan struct{})
		go b.run(b.running)
	}
	if !newest {
		return nil
	}
	return b.running
}

func (b *Cache[T]) run(done chan struct{}) {
	defer close(done)
	began := time.Now()
	value, at, err := b.Query(context.Background())
	b.mu.Lock()
	defer b.mu.Unlock()
	b.running, b.took, b.ended = nil, time.Since(began), time.Now()
	if err == nil { // a failed query is retried; the station reports read errors elsewhere
		b.value, b.at, b.known = value, at, true
	}
}

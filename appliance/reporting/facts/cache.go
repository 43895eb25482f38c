package facts

import (
	"context"
	"errors"
	"maps"
	"sync"
	"sync/atomic"

	"tramxa/appliance/register"
)

// A Source returns the facts of a view. [Cache] is one.
type Source interface {
	Facts(*register.View) (*Facts, error)
}

// Of returns the facts of v. They come from the Source attached to v, or else from a Cache that v shares
// with the other views of its store, if it has one. They are the facts of the whole book, even if v is limited.
func Of(v *register.View) (*Facts, error) {
	v = v.Whole()
	if s := sourceOf(v); s != nil {
		return s.Facts(v)
	}
	return Derive(v)
}

func sourceOf(v *register.View) Source {
	s, _ := v.Derived(func() any { return new(Cache) }).(Source)
	return s
}

// CacheOf returns the Cache that [Of] uses for v. It returns nil if v has another Source or belongs to a Tx.
func CacheOf(v *register.View) *Cache {
	c, _ := sourceOf(v).(*Cache)
	return c
}

// QuickRecords is the number of new records that a page can afford to read.
const QuickRecords = 300

// Ready reports whether [Of] would return without a long wait.
func Ready(v *register.View) bool {
	var derived uint64
	if cache := CacheOf(v.Whole()); cache != nil {
		if f := cache.Latest(); f != nil {
			derived = f.Seq
		}
	}
	return v.NewestSeq() <= derived+QuickRecords
}

// Attach makes [Of] use s for v.
func Attach(v *register.View, s Source) { v.SetDerived(s) }

// A Cache holds the facts of one register and updates them as records are added. All views passed to it
// must be of the same journal. The zero value is empty and ready to use. A Cache is safe for concurrent use.
type Cache struct {
	latest  atomic.Pointer[Facts]
	stopped atomic.Pointer[func() bool] // see StopWhen

	mu      sync.Mutex    // held while deriving; guards updates and all writes to latest
	updates []update      // consecutive, ending at latest
	load    func() *Facts // see SetLoader
	folded  bool          // all records up to latest are known to be folded
}

// An update records what the records in (from, to] refer to, so that the facts can be taken back for an older view.
type update struct {
	from, to uint64
	touched
}

// maxUpdates bounds Cache.updates.
const maxUpdates = 32

// Latest returns the newest facts in c, or nil.
func (c *Cache) Latest() *Facts { return c.latest.Load() }

// Set replaces the contents of c with f, which may be nil.
func (c *Cache) Set(f *Facts) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.set(f)
}

// SetLoader makes c call load when it first needs facts, and start from the result unless that is nil.
func (c *Cache) SetLoader(load func() *Facts) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.load = load
}

// Unload empties c, and then acts like SetLoader.
func (c *Cache) Unload(load func() *Facts) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.set(nil)
	c.load = load
}

func (c *Cache) set(f *Facts) {
	c.updates, c.load, c.folded = nil, nil, false
	c.latest.Store(f)
}

// Facts returns the facts of v. It derives again only the persons that new records can affect. A view that is
// older than the cache gets its own facts and leaves the cache unchanged.
func (c *Cache) Facts(v *register.View) (*Facts, error) {
	f, err := c.update(v)
	if err != nil {
		return nil, err
	}
	f.Places(v) // so that a caller who fills the cache in the background also pays for them
	return f, v.Err()
}

// Fork returns a separate cache that starts from f, and stops when c does.
func (c *Cache) Fork(f *Facts) *Cache {
	fork := new(Cache)
	fork.Set(f)
	fork.StopWhen(func() bool { return c.interrupt() != nil })
	return fork
}

// update returns the facts of v. It derives only the changed rows, unless there are too many.
func (c *Cache) update(v *register.View) (*Facts, error) {
	seq, level := v.NewestSeq(), v.Level()
	isCurrent := func(f *Facts) bool { return f != nil && f.Seq == seq && f.Level == level }
	if f := c.Latest(); isCurrent(f) {
		return f, v.Err()
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.load != nil && c.Latest() == nil {
		c.set(c.load())
	}
	old := c.Latest()
	defer func() {
		if isCurrent(c.Latest()) {
			c.folded = allFolded(v)
		}
	}()
	// A higher level changes earlier rows only if it folds records that were skipped.
	refolded := old != nil && old.Level != level && !(c.folded && old.Level < level)
	switch {
	case isCurrent(old):
		return old, v.Err()
	case old != nil && old.Seq > seq:
		return intact(v, func() (*Facts, error) { return c.rewind(v, old) })
	case old == nil || refolded || v.EventsExceed(old.Seq, 100+len(old.Persons)/10):
		return c.rebuild(v)
	}
	u := update{from: old.Seq, to: seq}
	f, err := intact(v, func() (f *Facts, err error) {
		if u.touched, err = touchedSince(v, old.Seq); err != nil {
			return nil, err
		}
		return follow(v, old, u.touched, c.interrupt)
	})
	if errors.Is(err, errTooManyChanges) {
		return c.rebuild(v)
	}
	if err == nil {
		c.updates = append(c.updates[max(len(c.updates)+1-maxUpdates, 0):], u)
		c.latest.Store(f)
	}
	return f, err
}

// rebuild derives the facts of v from scratch. c.mu must be held.
func (c *Cache) rebuild(v *register.View) (*Facts, error) {
	c.set(nil) // a ward's station has no memory for both the old facts and the new
	f, err := intact(v, func() (*Facts, error) { return deriveAll(v, c.interrupt) })
	if err == nil {
		c.set(f)
	}
	return f, err
}

func allFolded(v *register.View) bool {
	all := true
	err := v.EachUnfolded(func(uint64, register.SkipReason) bool { all = false; return false })
	return all && err == nil
}

// rewind returns the facts of v, which is older than latest.
func (c *Cache) rewind(v *register.View, latest *Facts) (*Facts, error) {
	seq := v.NewestSeq()
	if len(c.updates) == 0 || c.updates[0].from > seq || v.Level() != latest.Level {
		return deriveAll(v, c.interrupt)
	}
	t := newTouched()
	for _, u := range c.updates {
		if u.to > seq {
			maps.Copy(t.persons, u.persons)
			maps.Copy(t.checked, u.checked)
			maps.Copy(t.households, u.households)
			t.places, t.everyone = t.places || u.places, t.everyone || u.everyone
		}
	}
	f, err := follow(v, latest, t, c.interrupt)
	if errors.Is(err, errTooManyChanges) {
		return deriveAll(v, c.interrupt)
	}
	return f, err
}

// Verify derives the facts of v from scratch and reports whether the cached ones are equal. If they are
// not, it replaces them, or only drops them if c is stopped meanwhile.
func (c *Cache) Verify(ctx context.Context, v *register.View) (equal bool, err error) {
	cached, err := c.Facts(v)
	if err != nil {
		return false, err
	}
	if equal, err = intact(v, func() (bool, error) { return cached.matches(ctx, v, c.interrupt) }); err != nil {
		return false, err
	}
	if cached.memos != nil {
		cached.memos.Clear() // matches does not compare them
	}
	if !equal {
		c.mu.Lock()
		defer c.mu.Unlock()
		_, err = c.rebuild(v)
		if errors.Is(err, ErrStopped) { // the caller must still discard its copies of the wrong facts
			return false, nil
		}
		return false, err
	}
	if cached.places != nil {
		cached.places.Store(nil)
		cached.Places(v)
	}
	return true, nil
}

// intact calls derive, and fails if badger skipped a corrupt block meanwhile. It tries twice, because the
// block may belong to another database of the process.
func intact[T any](v *register.View, derive func() (T, error)) (T, error) {
	for range 2 {
		before := v.Stamp()
		if f, err := derive(); err != nil || before.CheckBlocks() == nil {
			return f, err
		}
	}
	var zero T
	return zero, register.ErrBadBlock
}

package worklist

import (
	"cmp"
	"context"
	"fmt"
	"log/slog"
	"maps"
	"slices"
	"sync"
	"sync/atomic"

	"tramxa/appliance/lib/pace"
	"tramxa/appliance/lib/runner"
	"tramxa/appliance/match"
	"tramxa/appliance/register"
)

// A Keeper keeps the lists of one station up to date. It is safe for concurrent use.
type Keeper struct {
	// KeepRoom, if not nil, keeps memory free while the whole register is read. It must be set before the first use.
	KeepRoom func(*register.View) (done func())

	book  match.Viewer
	files Files
	log   *slog.Logger

	ctx        context.Context // ends at Close
	cancel     context.CancelFunc
	background runner.Group

	latest   atomic.Pointer[Lists]
	slow     atomic.Bool // a long computation is running or about to
	repaired atomic.Bool

	mu     sync.Mutex // held while computing; guards the rest and writes to latest
	finder *match.Finder
	rows   register.Stamp // tells which copy of the rows the lists are of; zero until the file has been read
	saved  uint64         // the newest record in the file; 0 if there is no valid file
}

// NewKeeper returns the Keeper of a book. If files is nil, it stores nothing. log may be nil. It reads and
// computes nothing until it is asked for the lists.
func NewKeeper(book match.Viewer, files Files, log *slog.Logger) *Keeper {
	k := &Keeper{book: book, files: files, log: cmp.Or(log, slog.New(slog.DiscardHandler))}
	k.ctx, k.cancel = context.WithCancel(context.Background())
	return k
}

// Lists returns the lists of v's whole book, and waits if they must be computed from scratch. If a record was
// added after v began, they may include it, and name a person whom v lacks.
func (k *Keeper) Lists(v *register.View) (*Lists, error) {
	k.mu.Lock()
	defer k.mu.Unlock()
	return k.update(k.ctx, v.Whole())
}

// quickRecords is the number of new records that a page waits for.
const quickRecords = 300

// Peek is like Lists, but if that would take long, it returns nil and computes the lists in the background.
func (k *Keeper) Peek(v *register.View) (*Lists, error) { return k.peek(v, true) }

// Ready is like Peek, but starts no computation.
func (k *Keeper) Ready(v *register.View) (*Lists, error) { return k.peek(v, false) }

func (k *Keeper) peek(v *register.View, start bool) (*Lists, error) {
	if k.slow.Load() {
		if l := k.latest.Load(); l != nil && l.t.Seq >= v.NewestSeq() {
			return l, nil
		}
		return nil, nil
	}
	k.mu.Lock()
	defer k.mu.Unlock()
	if v = v.Whole(); !v.ChangesExceed(k.current(v), quickRecords) {
		return k.update(k.ctx, v)
	}
	if start && k.ctx.Err() == nil && !k.slow.Swap(true) {
		k.background.Background(func() {
			defer k.slow.Store(false)
			if err := k.Update(k.ctx); err != nil && k.ctx.Err() == nil {
				k.log.Warn("cannot compute the work lists; the next page will retry", "error", err)
			}
		})
	}
	return nil, nil
}

// current returns the newest record in the lists, or 0 if none are valid for v. The first call reads the file.
func (k *Keeper) current(v *register.View) uint64 {
	now := v.Stamp()
	if !k.rows.Committed() {
		k.rows = now
		k.load()
	}

	l := k.latest.Load()
	if l == nil {
		return 0
	}
	if !now.SameRows(k.rows) {
		k.rows = now
		k.drop()
		return 0
	}
	return l.t.Seq
}

func (k *Keeper) drop() {
	k.latest.Store(nil)
	k.finder, k.saved = nil, 0
}

// follows reports whether updating the lists to v is cheaper than computing them from scratch.
func (k *Keeper) follows(v *register.View) bool {
	seq := k.current(v)
	return seq != 0 && !v.EventsExceed(seq, quickRecords+len(k.latest.Load().t.Homes)/20)
}

func (k *Keeper) update(ctx context.Context, v *register.View) (*Lists, error) {
	follows, was := k.follows(v), k.latest.Load()
	if follows && was.t.Seq >= v.NewestSeq() {
		return was, v.Err()
	}
	var l *Lists
	defer func() {
		if l == nil { // after an error or a panic, the finder may be half updated
			k.drop()
		}
	}()
	if !follows {
		if v.NewestSeq() > quickRecords && !k.slow.Swap(true) {
			defer k.slow.Store(false)
		}
		k.drop()
		fresh, finder, err := k.compute(pace.With(ctx, nil), v) // pages may be waiting for k.mu
		if err != nil {
			return nil, err
		}
		l, k.finder = fresh, finder
		k.latest.Store(l)
		return l, nil
	}
	before := v.Stamp()
	changed, named, err := changedSince(v, was.t.Seq)
	if err == nil {
		err = k.finder.Update(ctx, v, slices.Collect(maps.Keys(changed)))
	}
	if err != nil {
		return nil, err
	}
	next := &Lists{follow(v, &was.t, changed, named), pairsOf(v, k.finder.Pairs, was.pairs, named)}
	if err := checkRead(v, before); err != nil {
		return nil, err
	}
	l = next
	k.latest.Store(l)
	return l, nil
}

// compute computes the lists of v from scratch.
func (k *Keeper) compute(ctx context.Context, v *register.View) (*Lists, *match.Finder, error) {
	if k.KeepRoom != nil {
		done := k.KeepRoom(v)
		defer done()
	}
	before := v.Stamp()
	finder, err := match.NewFinder(ctx, v)
	if err != nil {
		return nil, nil, err
	}
	t, err := derive(ctx, v)
	l := &Lists{t, pairsOf(v, finder.Pairs, nil, nil)}
	return l, finder, cmp.Or(err, checkRead(v, before))
}

// checkRead returns an error if v may have missed rows since the stamp was taken.
func checkRead(v *register.View, before register.Stamp) error {
	if err := before.CheckBlocks(); err != nil {
		return err
	}
	return v.Err()
}

// locked calls fn with a view and k.mu held. A panic, which badger may raise on a corrupt block, fails only this call.
func (k *Keeper) locked(ctx context.Context, fn func(*register.View) error) error {
	return runner.Do(func() error {
		return k.book.View(ctx, func(v *register.View) error {
			k.mu.Lock()
			defer k.mu.Unlock()
			return fn(v)
		})
	})
}

// Update brings the lists up to date, and writes them if the file is missing or much older.
func (k *Keeper) Update(ctx context.Context) error {
	return k.locked(ctx, func(v *register.View) error {
		if _, err := k.update(ctx, v); err != nil {
			return err
		}
		return k.save(quickRecords / 2) // so that the first page after a power cut need not wait
	})
}

// Load reads the stored lists and brings them up to date, unless they must be computed from scratch.
func (k *Keeper) Load(ctx context.Context) error {
	return k.locked(ctx, func(v *register.View) (err error) {
		if k.follows(v) {
			_, err = k.update(ctx, v)
		}
		return err
	})
}

// Verify computes the lists from scratch, compares them with those in use, and replaces those and the file. The
// duplicate search learns from the whole register again, so its similarities are not compared. Pages use the old
// lists meanwhile.
func (k *Keeper) Verify(ctx context.Context) error {
	return k.locked(ctx, func(v *register.View) error {
		followed := k.follows(v)
		kept, err := k.update(ctx, v)
		if err != nil || !followed || kept.t.Seq != v.NewestSeq() { // there is nothing to compare
			return cmp.Or(err, k.save(0))
		}
		persons, found := k.finder.Digest(), k.finder.Pairs
		fresh, finder, err := func() (*Lists, *match.Finder, error) {
			k.mu.Unlock()
			defer k.mu.Lock()
			return k.compute(ctx, v)
		}()
		if err != nil {
			return fmt.Errorf("verify the work lists: %w", err)
		}
		equal := persons == finder.Digest() && sameEncoding(kept.t, fresh.t) && sameEncoding(kept.pairs, pairsOf(v, found, nil, nil))
		k.repaired.Store(!equal)
		if !equal {
			k.log.Error("the work lists differed from the register and were computed again", "sequence", fresh.t.Seq)
		}
		k.latest.Store(fresh)
		k.finder, k.saved = finder, 0
		return k.save(0)
	})
}

// Repaired reports whether the last Verify found a difference.
func (k *Keeper) Repaired() bool { return k.repaired.Load() }

// Stop cancels the computations that pages start, for which Update and the checks may be waiting.
func (k *Keeper) Stop() { k.cancel() }

// Close ends the background work and writes the lists if they have changed. Call it before closing the station.
func (k *Keeper) Close() error {
	k.cancel()
	k.mu.Lock() // Peek starts nothing after this
	err := k.save(0)
	k.mu.Unlock()
	k.background.Wait()
	return err
}

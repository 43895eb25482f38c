package derived

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"log/slog"
	"os"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"tramxa/appliance/journal"
	"tramxa/appliance/lib/vfs"
	"tramxa/appliance/register"
	"tramxa/appliance/reporting/facts"
	"tramxa/replication/fsm"
)

// State is the replicated state of a node; *fsm.FSM implements it.
type State interface {
	View(func(*fsm.View) error) error
}

// Facts keeps the facts of every register in memory, and in one file for each. It is safe for
// concurrent use.
type Facts struct {
	dir     Dir
	log     *slog.Logger
	maxWait journal.Seq // maxWaitRecords, except in tests

	writing sync.Mutex // serializes changes to the files

	built   atomic.Uint32 // the fold version at which Run has last visited every register
	stopped atomic.Bool

	mu      sync.Mutex
	books   map[journal.Station]*book
	problem string
}

// book holds the facts of one register.
type book struct {
	indexes atomic.Pointer[indexes]
	repairs atomic.Uint32

	mu    sync.Mutex
	fold  uint32       // of cache
	cache *facts.Cache // nil until first used
	saved uint64       // the newest record in the file; 0 if there is no valid file
}

// NewFacts returns a Facts whose files are in dir.
func NewFacts(dir Dir, log *slog.Logger) *Facts {
	return &Facts{dir: dir, log: log, maxWait: maxWaitRecords, books: make(map[journal.Station]*book)}
}

// Stop makes running and later derivations fail with [facts.ErrStopped], whoever started them. Save still works.
func (f *Facts) Stop() { f.stopped.Store(true) }

func (f *Facts) newCache() *facts.Cache {
	c := new(facts.Cache)
	c.StopWhen(f.stopped.Load)
	return c
}

const factsSuffix = ".facts"

func factsFile(s journal.Station) string { return fmt.Sprint(uint32(s), factsSuffix) }

// Attach makes facts.Of(r) use f, and lets r share its indexes with other views. r is a register in v. It suits
// fsm.Options.OnRegister.
func (f *Facts) Attach(v *fsm.View, r *register.View) {
	now := r.Stamp() // before the source is attached, so that the kept stamp does not hold v in memory
	facts.Attach(r, source{f, v})
	fold, err := v.FoldVersion()
	if err != nil || now.Seq == 0 {
		return
	}

	b := f.book(r.Station())
	x := b.indexes.Load()
	if x == nil || !x.isValid(fold, now) {
		x = &indexes{fold: fold, stamp: now}
		b.indexes.Store(x)
	}
	r.UseDuplicateCache(&x.cache)
}

// indexes holds what each view of a register would otherwise find by scanning all its entries.
type indexes struct {
	fold  uint32
	stamp register.Stamp // of the first view that used them
	cache register.DuplicateCache
}

// isValid reports whether nothing but new records, which the cache follows by itself, has changed the register.
// A hub's views share no copy of the rows that a stamp could name, so the fold version stands for it.
func (x *indexes) isValid(fold uint32, now register.Stamp) bool {
	return x.fold == fold && x.stamp.Level == now.Level && x.stamp.CheckBlocks() == nil
}

// source is the facts.Source of the registers in one view of the state.
type source struct {
	all  *Facts
	view *fsm.View
}

func (s source) Facts(r *register.View) (*facts.Facts, error) {
	row, _, err := s.view.Station(r.Station())
	if err != nil {
		return nil, err
	}
	cache, err := s.all.cacheOf(s.view, row)
	if err != nil {
		return nil, err
	}
	return cache.Facts(r)
}

func (f *Facts) book(s journal.Station) *book {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.books[s] == nil {
		f.books[s] = new(book)
	}
	return f.books[s]
}

// cacheOf returns the cache for a station's register in v, and reads the file on first use. While a node
// runs, its journals only grow, so after that only a new fold version invalidates the cache.
func (f *Facts) cacheOf(v *fsm.View, s fsm.StationRow) (*facts.Cache, error) {
	if s.Lane[journal.LaneRegister].Seq == 0 {
		return f.newCache(), nil
	}
	fold, err := v.FoldVersion()
	if err != nil {
		return nil, err
	}
	b := f.book(s.Station)
	b.mu.Lock()
	defer b.mu.Unlock()
	if fold < b.fold { // v is from before the fold version was raised
		return f.newCache(), nil
	}
	if fold > b.fold {
		b.fold = fold
		b.cache = f.newCache()
		b.saved = 0
		if stored, err := f.read(v, s); err == nil {
			b.cache.Set(stored)
			b.saved = stored.Seq
		} else if !errors.Is(err, fs.ErrNotExist) && !errors.Is(err, errStale) {
			f.log.Warn("cannot read a facts file; deriving it again", "station", s.Station, "error", err)
		}
	}
	return b.cache, nil
}

var errStale = errors.New("the file is for other records, another fold version or another program")

// read returns the facts in a station's file if they describe a prefix of its register in v.
func (f *Facts) read(v *fsm.View, s fsm.StationRow) (*facts.Facts, error) {
	file, err := os.Open(f.dir.File(factsFile(s.Station)))
	if err != nil {
		return nil, err
	}
	defer file.Close()
	info, err := file.Stat()
	if err != nil {
		return nil, err
	}
	stored, stamp, err := facts.Read(file, info.Size())
	if err != nil {
		return nil, err
	}
	if want, err := f.dir.StampAt(v, s, journal.Seq(stored.Seq)); err != nil || stamp != want {
		return nil, errStale
	}
	return stored, nil
}

// settleTime is how long a register must stay unchanged before Run updates its facts, so that
// several batches in a row are derived once.
const settleTime = 3 * time.Second

// Run keeps the facts up to date in the background until ctx is canceled, so that requests rarely wait
// for them. It passes the result of each update to report.
func (f *Facts) Run(ctx context.Context, state State, pacer *Pacer, report func(error)) {
	var previous map[journal.Station]journal.Seq
	for logged := ""; ; {
		var err error
		if previous, err = f.update(ctx, state, previous); err != nil && ctx.Err() == nil && !f.stopped.Load() && err.Error() != logged {
			logged = err.Error()
			f.log.Warn("cannot update the facts; will retry", "error", err)
		}
		report(err)
		if !pacer.Sleep(ctx, settleTime) {
			return
		}
	}
}

// update brings the facts up to date for the registers whose watermarks still equal previous, or for all
// if previous is nil or the fold version has changed. It returns the current watermarks.
func (f *Facts) update(ctx context.Context, state State, previous map[journal.Station]journal.Seq) (map[journal.Station]journal.Seq, error) {
	marks := make(map[journal.Station]journal.Seq)
	var stale []journal.Station
	var fold uint32
	err := state.View(func(v *fsm.View) (err error) {
		if fold, err = v.FoldVersion(); fold != f.built.Load() {
			previous = nil
		}
		return cmp.Or(err, v.Stations(func(s fsm.StationRow) error {
			seq := s.Lane[journal.LaneRegister].Seq
			marks[s.Station] = seq
			idle := previous == nil || previous[s.Station] == seq
			if seq > 0 && idle && !f.book(s.Station).current(fold, seq) {
				stale = append(stale, s.Station)
			}
			return nil
		}))
	})
	if err != nil {
		return previous, err
	}
	if previous == nil {
		err = f.removeOthers(marks)
	}
	for _, s := range stale {
		if ctx.Err() != nil {
			break
		}
		failed := f.withCache(state, s, func(c *facts.Cache, r *register.View) error {
			_, err := c.Facts(r)
			return err
		})
		if failed == nil {
			failed = f.save(state, s, worthSaving)
		}
		err = cmp.Or(err, failed)
	}
	f.built.Store(fold) // also after an error, which pages must show
	return marks, err
}

// maxWaitRecords is the number of records whose facts take about three seconds to derive.
const maxWaitRecords = 20_000

// Rebuilding reports whether a reader of all registers would wait long because Run is deriving their facts again,
// as after an update. percent is the share of the records that are done.
func (f *Facts) Rebuilding(state State) (percent int, rebuilding bool) {
	var all, missing journal.Seq
	err := state.View(func(v *fsm.View) error {
		if fold, err := v.FoldVersion(); err != nil || fold == f.built.Load() {
			return err
		}
		return v.Stations(func(s fsm.StationRow) error {
			records := s.Lane[journal.LaneRegister].Seq
			cache, err := f.cacheOf(v, s)
			all += records
			if err == nil && cache.Latest() == nil {
				missing += records
			}
			return err
		})
	})
	if err != nil || missing <= f.maxWait {
		return 0, false
	}
	return int(100 * (all - missing) / all), true
}

// worthSaving reports whether facts at record seq should replace a file at record saved. Updating a
// slightly older file after a crash is cheaper than writing it after every record.
func worthSaving(saved, seq uint64) bool { return seq > saved+saved/32 }

// current reports whether b has the facts at record seq, and a file that is recent enough.
func (b *book) current(fold uint32, seq journal.Seq) bool {
	latest, cached, saved := b.latest()
	return latest != nil && cached == fold && latest.Seq == uint64(seq) && !worthSaving(saved, latest.Seq)
}

// latest returns the newest facts in memory or nil, their fold version, and the newest record in the file.
func (b *book) latest() (_ *facts.Facts, fold uint32, saved uint64) {
	b.mu.Lock()
	cache, fold, saved := b.cache, b.fold, b.saved
	b.mu.Unlock()
	if cache == nil {
		return nil, fold, saved
	}
	return cache.Latest(), fold, saved
}

// withCache calls fn with a station's current register and its cache.
func (f *Facts) withCache(state State, s journal.Station, fn func(*facts.Cache, *register.View) error) error {
	return state.View(func(v *fsm.View) error {
		row, _, err := v.Station(s)
		if err != nil {
			return err
		}
		cache, err := f.cacheOf(v, row)
		if err != nil {
			return err
		}
		return fn(cache, v.Register(s))
	})
}

// save writes a station's newest facts to its file if due returns true.
func (f *Facts) save(state State, s journal.Station, due func(saved, seq uint64) bool) error {
	f.writing.Lock()
	defer f.writing.Unlock()
	b := f.book(s)
	latest, fold, saved := b.latest()
	if latest == nil || !due(saved, latest.Seq) {
		return nil
	}
	var chain journal.Hash
	err := state.View(func(v *fsm.View) error {
		row, _, err := v.Station(s)
		if err == nil {
			chain, err = v.HashAt(s, row.Epoch, journal.LaneRegister, journal.Seq(latest.Seq))
		}
		return err
	})
	if err == nil {
		err = f.dir.Write(factsFile(s), func(w io.Writer) error { return facts.Write(w, latest, f.dir.Stamp(fold, chain)) })
	}
	if err != nil {
		return fmt.Errorf("save the facts of station %d: %w", s, err)
	}
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.fold == fold {
		b.saved = latest.Seq
	}
	return nil
}

// Save writes the facts that are newer than their files. A node calls it before it stops.
func (f *Facts) Save(state State) error {
	stations, err := stationsWithRecords(state)
	for _, s := range stations {
		if err == nil {
			err = f.save(state, s, func(saved, seq uint64) bool { return seq > saved })
		}
	}
	return err
}

func stationsWithRecords(state State) (list []journal.Station, err error) {
	err = state.View(func(v *fsm.View) error {
		return v.Stations(func(s fsm.StationRow) error {
			if s.Lane[journal.LaneRegister].Seq > 0 {
				list = append(list, s.Station)
			}
			return nil
		})
	})
	return list, err
}

// removeOthers deletes the facts files of stations that have no records in marks, and unfinished files.
func (f *Facts) removeOthers(marks map[journal.Station]journal.Seq) error {
	f.writing.Lock()
	defer f.writing.Unlock()
	names, err := vfs.OS.ReadDir(f.dir.Path)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	for _, name := range names {
		number, rest, ok := strings.Cut(name, factsSuffix)
		if s, _ := strconv.ParseUint(number, 10, 32); ok && (rest != "" || marks[journal.Station(s)] == 0) {
			err = errors.Join(err, vfs.OS.Remove(f.dir.File(name)))
		}
	}
	return err
}

// Verify derives the facts of every register again and compares them with those in use. It replaces
// those that differ and returns their stations, which Problem reports until the next call.
func (f *Facts) Verify(ctx context.Context, state State) (differing []journal.Station, err error) {
	stations, err := stationsWithRecords(state)
	for _, s := range stations {
		if ctx.Err() != nil {
			break
		}
		f.book(s).indexes.Store(nil) // the comparison must not rely on them
		same := true
		failed := f.withCache(state, s, func(c *facts.Cache, r *register.View) (err error) {
			same, err = c.Verify(ctx, r)
			return err
		})
		if failed == nil && !same {
			differing = append(differing, s)
			f.dir.removeFilesOf(s) // other results may come from the wrong facts
			f.book(s).repairs.Add(1)
		}
		if failed == nil {
			failed = f.save(state, s, func(saved, seq uint64) bool { return !same || seq > saved })
		}
		err = cmp.Or(err, failed)
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	f.problem = ""
	if len(differing) > 0 {
		f.problem = fmt.Sprintf("the facts of stations %v differed from their registers and have been rebuilt; check unsigned figures that this node gave since the previous night", differing)
	}
	return differing, cmp.Or(err, ctx.Err())
}

// Repairs returns how often Verify has replaced a station's facts.
func (f *Facts) Repairs(s journal.Station) uint32 { return f.book(s).repairs.Load() }

// Problem describes the differences that the last Verify found, or returns "".
func (f *Facts) Problem() string {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.problem
}

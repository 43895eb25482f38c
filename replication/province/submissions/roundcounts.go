package submissions

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"io"
	"maps"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"tramxa/appliance/fieldwork/round"
	"tramxa/appliance/journal"
	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/appliance/reporting/query"
	"tramxa/appliance/reporting/summary"
	"tramxa/replication/derived"
	"tramxa/replication/fsm"
	"tramxa/replication/hub"
	"tramxa/replication/province/borders"
)

// roundCache holds a hub node's last count of each round at each station, and the rolls of the stations that it
// counted last. Both are also in files.
type roundCache struct {
	requests atomic.Uint64 // rises when a page leaves a count to the background

	mu     sync.Mutex
	books  map[bookID]*bookRounds
	recent []*bookRounds // those that have rolls, least recently used first
}

// A bookID identifies a register that only grows while the node runs.
type bookID struct {
	station journal.Station
	epoch   journal.Epoch
	fold    uint32
	repairs uint32 // see hub.Hub.FactRepairs
}

// bookRounds is the part of a roundCache for one register.
type bookRounds struct {
	counting  sync.Mutex   // held while counting; pages read the other fields without it
	rolls     *round.Rolls // guarded by roundCache.mu
	size      int          // of rolls, in bytes; guarded by roundCache.mu
	listed    atomic.Pointer[roundList]
	counts    sync.Map // *storedCount by the round's id
	requested sync.Map // the ids of the rounds that a page has left to the background
}

// A roundList holds the province's rounds in a register, without their results.
type roundList struct {
	revisions []uint64 // of population.RoundsRef
	reports   []round.Report
}

// list returns the province's rounds in book. It decodes their definitions again only after a round has changed.
func (b *bookRounds) list(book *register.View) ([]round.Report, error) {
	next := roundList{revisions: book.Revisions(population.RoundsRef)}
	if last := b.listed.Load(); last != nil && slices.Equal(last.revisions, next.revisions) {
		return last.reports, nil
	}
	opened, _ := round.List(book)
	for _, one := range opened {
		if one.Province {
			next.reports = append(next.reports, round.Report{Key: one.Key(), Definition: one.Definition, Open: one.IsOpen()})
		}
	}
	if book.Err() == nil {
		b.listed.Store(&next)
	}
	return next.reports, book.Err()
}

// A storedCount is a station's result with the inputs of the count. It does not change.
type storedCount struct {
	Version int

	Seq   journal.Seq
	Day   int
	Share string // borders.Assignment.Stamp
	At    time.Time

	Whole    *round.Result // nil if the roll is faulty
	Communes map[string]*round.Tally
}

// countVersion must rise when the contents of a count change, because the files cannot tell development builds apart.
const countVersion = 1

func (c *storedCount) read(r io.Reader) error {
	if err := json.NewDecoder(r).Decode(c); err != nil {
		return err
	}
	if c.Version != countVersion {
		return errors.New("unknown version of a stored count")
	}
	return nil
}

// covers reports whether c is current for a reader with the inputs of want. Another reader may have had a newer view.
func (c *storedCount) covers(want storedCount) bool {
	return c.Seq >= want.Seq && c.Day == want.Day && c.Share == want.Share
}

const (
	maxRollBytes      = 64 << 20 // of all registers; a round of 27,000 persons takes about 2 MB
	maxBooksWithRolls = 24       // bounds the memory that round.Rolls.Size omits

	pageBudget = 3000 // the records that one page may read to bring counts up to date
	rollCost   = 200  // the cost of loading a roll, in records
)

func roundCacheOf(h *hub.Hub) *roundCache {
	return h.RoundCache.Get(func() any { return &roundCache{books: make(map[bookID]*bookRounds)} }).(*roundCache)
}

func (r *hubReader) bookRounds(s fsm.StationRow) (*bookRounds, error) {
	fold, err := r.v.FoldVersion()
	if err != nil {
		return nil, err
	}
	c, id := roundCacheOf(r.h), bookID{s.Station, s.Epoch, fold, r.h.FactRepairs(s.Station)}
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.books[id] == nil {
		maps.DeleteFunc(c.books, func(old bookID, _ *bookRounds) bool { return old.station == s.Station })
		c.books[id] = new(bookRounds)
	}
	return c.books[id], nil
}

// rollsOf returns the rolls of b, or empty ones. The caller passes them to keep after use.
func (c *roundCache) rollsOf(b *bookRounds) *round.Rolls {
	c.mu.Lock()
	defer c.mu.Unlock()
	return cmp.Or(b.rolls, &round.Rolls{Ask: query.SubjectIDs, OneJournal: true})
}

// keep caches the rolls of b, which take size bytes, and evicts those of the registers that were counted longest ago.
func (c *roundCache) keep(b *bookRounds, rolls *round.Rolls, size int) {
	c.mu.Lock()
	defer c.mu.Unlock()
	b.rolls, b.size = rolls, size
	c.recent = append(slices.DeleteFunc(c.recent, func(o *bookRounds) bool { return o == b }), b)
	var total int
	for _, o := range c.recent {
		total += o.size
	}
	for total > maxRollBytes || len(c.recent) > maxBooksWithRolls {
		total -= c.recent[0].size
		c.recent[0].rolls = nil
		c.recent = slices.Delete(c.recent, 0, 1)
	}
}

func countFile(id string) string { return "count-" + id }

// last returns the last count of a round, which is zero if there is none.
func (b *bookRounds) last(files round.Files, id string) *storedCount {
	c, ok := b.counts.Load(id)
	if !ok {
		stored := new(storedCount)
		if files.Get(countFile(id), stored.read) != nil {
			stored = new(storedCount)
		}
		c, _ = b.counts.LoadOrStore(id, stored)
	}
	return c.(*storedCount)
}

func (r *hubReader) filesOf(row fsm.StationRow) round.Files {
	return derived.StationFiles{Dir: r.h.Derived(), View: r.v, Station: row}
}

func (r *hubReader) countRound(ctx context.Context, k *summary.Station, one round.Report, share borders.Assignment) (roundCount, error) {
	d, row, cache := one.Definition, r.rows[k.Station], roundCacheOf(r.h)
	b, err := r.bookRounds(row)
	if err != nil {
		return roundCount{}, err
	}
	day := min(r.today().Days(), d.Closes.Days()+1) // later days do not change a roll
	want := storedCount{Version: countVersion, Seq: row.Lane[journal.LaneRegister].Seq, Day: day, Share: share.Stamp, At: r.h.Now()}
	c := b.last(r.filesOf(row), d.ID)
	if !c.covers(want) {
		if c, err = r.updateCount(ctx, b, row, d.ID, share, want); err != nil {
			return roundCount{}, err
		}
	}
	if c.covers(want) {
		return roundCount{whole: c.Whole, communes: c.Communes}, nil
	}
	b.requested.Store(d.ID, true)
	cache.requests.Add(1)
	if c.Share != want.Share { // its rows are those of other communes
		return roundCount{stale: true}, nil
	}
	return roundCount{whole: c.Whole, communes: c.Communes, stale: true, at: c.At}, nil
}

// spend reports whether a page can afford to read more records, and charges it for them.
func (r *hubReader) spend(records journal.Seq) bool {
	if r.spent+records > pageBudget {
		return false
	}
	r.spent += records
	return true
}

// updateCount completes and stores next. If a page would have to wait for that, it returns the last count instead.
func (r *hubReader) updateCount(ctx context.Context, b *bookRounds, row fsm.StationRow, id string, share borders.Assignment, next storedCount) (*storedCount, error) {
	files := r.filesOf(row)
	last, read := b.last(files, id), (*round.Rolls).Of
	switch {
	case !r.noWait || r.spend(next.Seq):
		b.counting.Lock()
	case r.spend(rollCost+next.Seq-min(last.Seq, next.Seq)) && b.counting.TryLock():
		read = (*round.Rolls).Peek
	default:
		return last, nil
	}
	defer b.counting.Unlock()
	if last = b.last(files, id); last.covers(next) {
		return last, nil
	}
	book, rolls := r.v.Register(row.Station), roundCacheOf(r.h).rollsOf(b)
	rolls.Files = files
	defer func() { rolls.Files = nil }() // files is valid only as long as the view
	roll, err := read(rolls, ctx, book, id, r.today())
	roundCacheOf(r.h).keep(b, rolls, rolls.Size())
	switch {
	case errors.Is(err, register.ErrBadBlock), errors.Is(err, context.Canceled): // the next attempt may succeed, so the failure is not cached
	case err != nil: // a faulty roll is missing; it must not hide the others
		err = cmp.Or(ctx.Err(), book.Err())
	case roll == nil:
		return last, nil
	default:
		err = next.count(book, roll, share)
		rolls.Save()
	}
	if err != nil {
		return nil, err
	}
	b.counts.Store(id, &next)
	if data, err := json.Marshal(next); err == nil && next.Whole != nil {
		_ = files.Put(countFile(id), uint64(next.Seq), data) // without the file, the next start counts again
	}
	return &next, nil
}

// count sets the figures of c.
func (c *storedCount) count(book *register.View, roll *round.Roll, share borders.Assignment) (err error) {
	if c.Whole, err = round.Count(book, roll); err != nil {
		return err
	}
	c.Whole.ByHamlet, c.Communes = nil, make(map[string]*round.Tally)
	if share.Commune != "" {
		c.Communes[share.Commune] = &c.Whole.Total
		return nil
	}
	for _, code := range share.Communes {
		res, err := round.Count(book, roll.Part(func(s round.Subject) bool { return share.Household(s.Household) == code }))
		if err != nil {
			return err
		}
		c.Communes[code] = new(res.Total)
	}
	return nil
}

// A roundUpdater keeps the counts of the recent rounds up to date, and counts the older ones that a page has asked for.
type roundUpdater struct {
	h        *hub.Hub
	marks    map[journal.Station]journal.Seq // watermarks at the previous step
	done     position                        // last position at which all was counted
	requests uint64                          // roundCache.requests at that time
	inputs   map[journal.Station]countInputs // of each station's last complete count
}

// countInputs holds all that can make a station's rounds due. Most of the log, such as stations' health, changes none of it.
type countInputs struct {
	book     *bookRounds
	seq      journal.Seq
	day      population.Date
	share    string
	requests uint64
}

func (u *roundUpdater) step(ctx context.Context) error {
	requests := roundCacheOf(u.h).requests.Load()
	return u.h.View(func(v *fsm.View) error {
		at := position{index: v.Applied().Index, day: VietnamDate(u.h.Now())}
		if at == u.done && requests == u.requests {
			return nil
		}
		before := u.marks
		u.marks = make(map[journal.Station]journal.Seq)
		err := v.Stations(func(s fsm.StationRow) error {
			u.marks[s.Station] = s.Lane[journal.LaneRegister].Seq
			return nil
		})
		if err != nil {
			return err
		}
		r := &hubReader{h: u.h, v: v, background: true}
		stations, err1 := r.stations(at.day)
		land, err2 := r.Map(at.day)
		if err := cmp.Or(err1, err2); err != nil {
			return err
		}
		for i, k := range stations {
			if u.marks[k.Station] == before[k.Station] && ctx.Err() == nil { // otherwise the station is still sending
				err = cmp.Or(err, u.update(ctx, r, &stations[i], land.Of(k.Station), requests))
			}
		}
		if err == nil && maps.Equal(before, u.marks) {
			u.done, u.requests = at, requests
		}
		return err
	})
}

// update counts the rounds of one station that are due.
func (u *roundUpdater) update(ctx context.Context, r *hubReader, k *summary.Station, share borders.Assignment, requests uint64) error {
	b, err := r.bookRounds(r.rows[k.Station])
	inputs := countInputs{b, u.marks[k.Station], r.today(), share.Stamp, requests}
	if err != nil || u.inputs[k.Station] == inputs {
		return err
	}
	all, err := r.roundsOf(k)
	if err != nil {
		return err
	}
	for _, one := range all.List {
		if _, requested := b.requested.LoadAndDelete(one.Definition.ID); requested || one.Definition.IsReported(r.today()) {
			if _, err := r.countRound(ctx, k, one, share); err != nil {
				return err
			}
		}
	}
	if u.inputs == nil {
		u.inputs = make(map[journal.Station]countInputs)
	}
	u.inputs[k.Station] = inputs
	return nil
}

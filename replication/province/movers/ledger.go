package movers

import (
	"cmp"
	"context"
	"log/slog"
	"maps"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"tramxa/appliance/journal"
	"tramxa/appliance/lib/ctxtime"
	"tramxa/appliance/lib/i18n"
	"tramxa/appliance/match"
	"tramxa/replication/fsm"
	"tramxa/replication/hub"
	"tramxa/replication/province/borders"
)

// Matcher incrementally matches moves across all registers on a hub node. It is safe for
// concurrent use.
type Matcher struct {
	hub     *hub.Hub
	now     func() time.Time
	result  atomic.Pointer[Result]
	posting sync.Mutex // keeps messages in the order in which they were drafted

	mu      sync.Mutex // one pass at a time
	fold    uint32
	books   map[journal.Station]*book
	pairs   map[pair]match.PairEvidence
	places  *gazetteer
	inbox   inboxCache
	parts   partsCache
	slips   map[journal.Station]slipBook // cache for metSlips
	settled bool                         // result is up to date with books and pairs
	posted  map[journal.Station]posted   // state at which each station last needed no message

	restored bool // the file has been tried
	unsaved  int  // persons read since the file was written
}

// New returns a Matcher that has not read any register yet.
func New(h *hub.Hub, now func() time.Time) *Matcher {
	return &Matcher{hub: h, now: now, books: make(map[journal.Station]*book), pairs: make(map[pair]match.PairEvidence), posted: make(map[journal.Station]posted)}
}

// Result returns the latest matching result without blocking, or nil if none has been computed yet.
func (l *Matcher) Result() *Result { return l.result.Load() }

// Between matching passes, Run pauses for ten times the duration of the last one, within these bounds.
const (
	shortestRest = 2 * time.Second
	longestRest  = time.Minute
)

// saveShare is the share of all persons that Run may have to read again after a crash.
const saveShare = 0.2

// Run matches moves periodically until ctx is canceled. On the leader it also notifies the stations.
// It saves its state in a derived file, from which the next Matcher continues.
func (l *Matcher) Run(ctx context.Context, log *slog.Logger) {
	save := func(share float64) {
		err := l.save(share)
		l.hub.NoteJob("matcher-state", i18n.Text{Vi: "Lưu kết quả đối chiếu", En: "Saving the matches"}, err)
		if err != nil {
			log.Warn("cannot save the possible matches; the next start will take longer", "error", err)
		}
	}
	defer save(0)
	var seen uint64
	var last time.Time
	for rest := shortestRest; ctxtime.Sleep(ctx, rest); {
		rest = shortestRest
		index := l.hub.Status().Applied
		if index == seen && time.Since(last) < longestRest {
			continue
		}
		seen, last = index, time.Now()
		_, err := l.Update(ctx)
		rest = min(max(10*time.Since(last), shortestRest), longestRest)
		if err == nil && l.hub.IsLeader() {
			_, err = l.NotifyStations(ctx)
		}
		l.hub.NoteJob("matcher", i18n.Text{Vi: "Đối chiếu chuyển đi, chuyển đến", En: "Matching moves"}, err)
		if err != nil && ctx.Err() == nil {
			log.Warn("matching moves failed; will retry", "error", err)
		}
		if err == nil {
			save(saveShare)
		}
	}
}

// Update matches the moves in new records and returns the current result.
func (l *Matcher) Update(ctx context.Context) (*Result, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	err := l.hub.View(func(v *fsm.View) error { return l.update(ctx, v) })
	return l.Result(), err
}

func (l *Matcher) update(ctx context.Context, v *fsm.View) error {
	if !l.restored {
		l.restored = true
		_ = l.restore(v) // without the file, readBooks reads all registers
	}
	if err := l.readBooks(ctx, v); err != nil {
		return err
	}
	m, err := borders.MapOn(l.hub, v, dateOf(l.now()))
	if err != nil {
		return err
	}
	if was := l.Result(); was == nil || was.Map.Stamp != m.Stamp {
		changes, err := borders.Changes(v)
		if err != nil {
			return err
		}
		l.places, l.settled = newGazetteer(m, changes), false
	}
	if changed, err := l.inbox.update(v); err != nil {
		return err
	} else if changed {
		l.settled = false
	}
	if l.settled {
		return nil
	}
	regs := registersOf(v)
	r := l.settle(regs, m)
	if err := regs.err(); err != nil {
		l.fold = 0 // discard the cache, which may hold failed reads
		return err
	}
	l.result.Store(r)
	l.settled = true
	return nil
}

// readBooks updates the in-memory summaries of all current registers. One that fails is reread in full.
func (l *Matcher) readBooks(ctx context.Context, v *fsm.View) error {
	rows, err := hub.AllBooks(v)
	rows = slices.DeleteFunc(rows, func(b hub.Book) bool { return b.To != 0 })
	fold, failed := v.FoldVersion()
	if err = cmp.Or(err, failed); err != nil {
		return err
	}
	for station := range l.books {
		if fold != l.fold || !slices.ContainsFunc(rows, func(s hub.Book) bool { return s.Station == station }) {
			l.drop(station)
		}
	}
	l.fold = fold
	for _, s := range rows {
		b := cmp.Or(l.books[s.Station], &book{station: s.Station})
		mark := s.Lane[journal.LaneRegister]
		if (b.fenced != s.Fenced || b.from != s.From) && mark.Seq > 0 {
			b.fenced, b.from, l.settled = s.Fenced, s.From, false
		}
		if b.mark == mark {
			continue
		}
		l.books[s.Station], l.settled = b, false
		if err := l.readBook(ctx, registersOf(v), b); err != nil {
			l.drop(s.Station)
			return err
		}
		b.mark = mark
	}
	return nil
}

func (l *Matcher) readBook(ctx context.Context, regs registers, b *book) error {
	fresh, changed, err := b.read(ctx, regs.of(b.station))
	if err != nil {
		return err
	}
	l.unsaved += len(fresh.lines)
	if b.mark.Seq > 0 {
		l.forget(b.station, changed)
	}
	if len(fresh.lines) == 0 {
		return nil
	}
	return cmp.Or(l.weigh(ctx, regs, l.candidates(fresh)), regs.err())
}

func (l *Matcher) drop(s journal.Station) {
	l.forget(s, nil)
	delete(l.books, s)
	l.settled = false
}

func (l *Matcher) inOrder() []*book {
	return slices.SortedFunc(maps.Values(l.books), func(a, b *book) int { return cmp.Compare(a.station, b.station) })
}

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

	"tramxa/appliance/clock"
	"tramxa/appliance/journal"
	"tramxa/appliance/match"
	"tramxa/appliance/population"
	"tramxa/replication/fsm"
	"tramxa/replication/hub"
	"tramxa/replication/province/borders"
)

// Ledger follows the books of a hub node. Its methods may be called from any goroutine.
type Ledger struct {
	hub     *hub.Hub
	now     func() time.Time
	result  atomic.Pointer[Result]
	posting sync.Mutex // letters go in the order in which they were drafted

	mu      sync.Mutex // one pass at a time
	fold    uint32
	books   map[journal.Station]*book
	pairs   map[pair]match.Weight
	places  *gazetteer
	settled bool                       // result is that of books and pairs
	posted  map[journal.Station]posted // for what nothing more is to be sent
}

// New returns a ledger that has read nothing yet.
func New(h *hub.Hub, now func() time.Time) *Ledger {
	return &Ledger{hub: h, now: now, books: make(map[journal.Station]*book), pairs: make(map[pair]match.Weight), posted: make(map[journal.Station]posted)}
}

// Result returns what the last pass found, at once; nil before the first has ended.
func (l *Ledger) Result() *Result { return l.result.Load() }

// Run rests between two passes for ten times as long as the last took, within these bounds.
const (
	shortestRest = 2 * time.Second
	longestRest  = time.Minute
)

// Run keeps the result fresh, and on the leader the stations' lists, until ctx ends.
func (l *Ledger) Run(ctx context.Context, log *slog.Logger) {
	var seen uint64
	var last time.Time
	for rest := shortestRest; ; {
		select {
		case <-ctx.Done():
			return
		case <-time.After(rest):
		}
		rest = shortestRest
		index := l.hub.Status().Applied
		if index == seen && time.Since(last) < longestRest {
			continue
		}
		seen, last = index, time.Now()
		_, err := l.Update(ctx)
		rest = min(max(10*time.Since(last), shortestRest), longestRest)
		if err == nil && l.hub.Leads() {
			_, err = l.Post(ctx)
		}
		if err != nil && ctx.Err() == nil {
			log.Warn("movers wait for the next pass", "error", err)
		}
	}
}

// Update reads what has changed and returns the province as this node has it now.
func (l *Ledger) Update(ctx context.Context) (*Result, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	err := l.hub.View(func(v *fsm.View) error { return l.update(ctx, v) })
	return l.Result(), err
}

func (l *Ledger) update(ctx context.Context, v *fsm.View) error {
	if err := l.readBooks(ctx, v); err != nil {
		return err
	}
	year, month, day := l.now().In(clock.Country).Date()
	m, err := borders.On(l.hub, v, population.Date{Year: uint16(year), Month: uint8(month), Day: uint8(day)})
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
	if l.settled {
		return nil
	}
	regs := registersOf(v)
	r := l.settle(regs, m)
	if err := regs.err(); err != nil {
		l.fold = 0 // answers that could not be read are not to be remembered
		return err
	}
	l.result.Store(r)
	l.settled = true
	return nil
}

// readBooks follows the stations that count. A book that fails is read whole the next time.
func (l *Ledger) readBooks(ctx context.Context, v *fsm.View) error {
	rows, err := hub.Books(v)
	fold, failed := v.Fold()
	if err = cmp.Or(err, failed); err != nil {
		return err
	}
	for station := range l.books {
		if fold != l.fold || !slices.ContainsFunc(rows, func(s fsm.StationRow) bool { return s.Station == station }) {
			l.drop(station)
		}
	}
	l.fold = fold
	for _, s := range rows {
		b := cmp.Or(l.books[s.Station], &book{station: s.Station})
		mark := s.Lane[journal.LaneRegister]
		if b.fenced != s.Fenced && mark.Seq > 0 {
			b.fenced, l.settled = s.Fenced, false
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

func (l *Ledger) readBook(ctx context.Context, regs registers, b *book) error {
	fresh, changed, err := b.read(ctx, regs.of(b.station))
	if err != nil {
		return err
	}
	if b.mark.Seq > 0 {
		l.forget(b.station, changed)
	}
	if len(fresh.lines) == 0 {
		return nil
	}
	return cmp.Or(l.weigh(ctx, regs, l.candidates(fresh)), regs.err())
}

func (l *Ledger) drop(s journal.Station) {
	l.forget(s, nil)
	delete(l.books, s)
	l.settled = false
}

func (l *Ledger) inOrder() []*book {
	return slices.SortedFunc(maps.Values(l.books), func(a, b *book) int { return cmp.Compare(a.station, b.station) })
}

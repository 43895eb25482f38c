package submissions

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"tramxa/appliance/journal"
	"tramxa/appliance/lib/smallsort"
	"tramxa/appliance/population"
	"tramxa/appliance/reporting/indicator"
	"tramxa/appliance/reporting/report"
	"tramxa/appliance/reporting/summary"
	"tramxa/replication/docstore"
)

// ErrNotSummarized means that only the province can answer a query, because summaries lack its months, form or borders.
var ErrNotSummarized = fmt.Errorf("%w: above the province, choose a month, quarter or year, or January to a month, in its own form and borders", report.ErrOptions)

// A Store holds verified summaries. The province is "" at a district. Methods may be called concurrently.
type Store interface {
	// Index lists a province's totals (Station 0), or else the summaries of its stations.
	Index(ctx context.Context, province string, totals bool) ([]summary.Entry, error)
	// Load returns the encoded summaries with the given keys, in any order.
	Load(ctx context.Context, province string, keys []summary.Key) ([][]byte, error)
}

// An Archive makes Sources from stored summaries, and caches what they read. It holds the monthly totals of
// every province, but those of the stations only for a few.
type Archive struct {
	// Documents holds the nation's paper reports and the editions that it has kept. It may be nil, and must be set before use.
	Documents docstore.Store

	store Store
	now   func() time.Time

	mu       sync.Mutex
	totals   map[string]*catalog // by province
	stations []*catalog          // least recently used first
}

const (
	cachedProvinces = 2 // with their stations; ten years of 100 stations take 27 MB
	cachedMonths    = 4 // decoded summaries per station or province
)

// NewArchive returns an Archive of the summaries in store.
func NewArchive(store Store, now func() time.Time) *Archive {
	return &Archive{store: store, now: now, totals: make(map[string]*catalog)}
}

// A catalog caches one result of Store.Index and the summaries in it.
type catalog struct {
	store    Store
	province string
	totals   bool

	mu      sync.Mutex
	version string
	series  map[journal.Station]*history
}

// A history caches the summaries of one station or province. Its fields are guarded by catalog.mu.
type history struct {
	entries []summary.Entry    // by month, without withdrawn ones; never modified in place
	bodies  []*summary.Summary // least recently used first
	months  map[population.Period]monthTotals

	// These are built from months.
	builtFrom []summary.Entry
	builtOn   population.Date
	pieces    map[summary.Piece]indicator.Series
	place     indicator.Place
}

type monthTotals struct {
	summary.Entry
	summary.Totals
}

// catalog returns the up-to-date catalog of a province's totals or stations.
func (a *Archive) catalog(ctx context.Context, province, version string, totals bool) (*catalog, error) {
	a.mu.Lock()
	c := a.totals[province]
	if !totals {
		c = nil
		if i := slices.IndexFunc(a.stations, func(c *catalog) bool { return c.province == province }); i >= 0 {
			c = a.stations[i]
			a.stations = slices.Delete(a.stations, i, i+1)
		}
	}
	if c == nil {
		c = &catalog{store: a.store, province: province, totals: totals}
	}
	if totals {
		a.totals[province] = c
	} else if a.stations = append(a.stations, c); len(a.stations) > cachedProvinces {
		a.stations = slices.Delete(a.stations, 0, 1)
	}
	a.mu.Unlock()

	c.mu.Lock()
	defer c.mu.Unlock()
	if version != "" && version == c.version {
		return c, nil
	}
	if err := c.readIndex(ctx); err != nil {
		return nil, err
	}
	c.version = version
	return c, nil
}

func (c *catalog) readIndex(ctx context.Context) error {
	list, err := c.store.Index(ctx, c.province, c.totals)
	if err != nil {
		return err
	}
	all := make(map[journal.Station][]summary.Entry)
	for _, e := range list {
		if !e.Withdraws() {
			all[e.Station] = append(all[e.Station], e)
		}
	}
	series := make(map[journal.Station]*history)
	for station, entries := range all {
		smallsort.Func(entries, func(a, b summary.Entry) int { return int(a.Month) - int(b.Month) })
		if series[station] = c.series[station]; series[station] == nil {
			series[station] = new(history)
		}
		series[station].entries = entries
	}
	c.series = series
	return nil
}

// months returns the first and last month that a station has a summary of, or zeros.
func (c *catalog) months(station journal.Station) (first, last population.Period) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if h := c.series[station]; h != nil {
		return h.entries[0].Month, h.entries[len(h.entries)-1].Month
	}
	return 0, 0
}

// firstGap returns the first month from from on of which a station has no summary.
func (c *catalog) firstGap(station journal.Station, from population.Period) population.Period {
	c.mu.Lock()
	defer c.mu.Unlock()
	if h := c.series[station]; h != nil {
		for _, e := range h.entries {
			if e.Month == from {
				from++
			}
		}
	}
	return from
}

// load calls fn for each of the summaries with the given keys.
func (c *catalog) load(ctx context.Context, keys []summary.Key, fn func(*summary.Signed) error) error {
	if len(keys) == 0 {
		return nil
	}
	list, err := c.store.Load(ctx, c.province, keys)
	if err != nil {
		return err
	}
	for _, data := range list {
		s, err := summary.Parse(data)
		if err == nil {
			err = fn(&s)
		}
		if err != nil {
			return fmt.Errorf("stored summary of station %d for %s: %w", s.Station, s.Month, err)
		}
	}
	return nil
}

// bodies adds the summaries with the given keys to found, without their totals. It adds nil for those that do not exist.
func (c *catalog) bodies(ctx context.Context, keys []summary.Key, found map[summary.Key]*summary.Summary) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	var missing []summary.Key
	for _, k := range keys {
		h := c.series[k.Station]
		found[k] = nil
		if h == nil {
			continue
		}
		at := slices.IndexFunc(h.entries, func(e summary.Entry) bool { return e.Month == k.Month })
		if at < 0 {
			continue
		}
		if i := slices.IndexFunc(h.bodies, func(s *summary.Summary) bool { return s.Entry == h.entries[at] }); i >= 0 {
			found[k] = h.bodies[i]
			h.bodies = append(slices.Delete(h.bodies, i, i+1), found[k])
		} else {
			missing = append(missing, k)
		}
	}
	return c.load(ctx, missing, func(signed *summary.Signed) error {
		s, err := signed.DecodeBody()
		if h := c.series[signed.Station]; err == nil && h != nil && !s.Withdrawn() {
			if found[s.Key], h.bodies = s, append(h.bodies, s); len(h.bodies) > cachedMonths {
				h.bodies = slices.Delete(h.bodies, 0, 1)
			}
		}
		return err
	})
}

// update loads the totals of h that have changed, and reports whether its series must be built again.
func (c *catalog) update(ctx context.Context, h *history, today population.Date) (bool, error) {
	if h.builtOn == today && slices.Equal(h.builtFrom, h.entries) {
		return false, nil
	}
	months := make(map[population.Period]monthTotals)
	var missing []summary.Key
	for _, e := range h.entries {
		if m := h.months[e.Month]; m.Entry == e {
			months[e.Month] = m
		} else {
			missing = append(missing, e.Key)
		}
	}
	err := c.load(ctx, missing, func(s *summary.Signed) error {
		t, err := s.DecodeTotals()
		months[s.Month] = monthTotals{s.Entry, t}
		return err
	})
	if err == nil {
		h.months = months
	}
	return true, err
}

// pieces returns a station's monthly totals through today. After its last summary, it keeps its population.
func (c *catalog) pieces(ctx context.Context, station journal.Station, today population.Date) (map[summary.Piece]indicator.Series, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	h := c.series[station]
	if h == nil {
		return nil, nil
	}
	if changed, err := c.update(ctx, h, today); !changed || err != nil {
		return h.pieces, err
	}
	now, pieces := population.PeriodOf(today), make(map[summary.Piece]indicator.Series)
	for _, e := range h.entries {
		parts := h.months[e.Month].Parts
		for i := 0; i < len(parts) && e.Month <= now && e.Month.Year() >= now.Year()-summary.MaxYears; i++ {
			s, ok := pieces[parts[i].Piece]
			if !ok {
				s = indicator.Series{First: e.Month, Months: make([]indicator.Month, 0, now-e.Month+1)}
			}
			if s = s.Extend(e.Month - 1); len(s.Months) > int(e.Month-s.First) {
				continue // a duplicate piece
			}
			s.Months = append(s.Months, *parts[i].Month)
			pieces[parts[i].Piece], parts[i].Month = s, &s.Months[len(s.Months)-1] // keep one copy
		}
	}
	for piece, s := range pieces {
		pieces[piece] = s.Extend(now)
	}
	h.builtFrom, h.builtOn, h.pieces = h.entries, today, pieces
	return pieces, nil
}

var errPooling = errors.New("the monthly totals do not belong together; they may be changing, so try again")

// place returns the monthly totals of a province through today. It has no books if there are no summaries.
func (c *catalog) place(ctx context.Context, today population.Date) (indicator.Place, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	p, err := c.buildPlace(ctx, today)
	if errors.Is(err, errPooling) { // the store changed after the index was read
		if err = c.readIndex(ctx); err == nil {
			p, err = c.buildPlace(ctx, today)
		}
	}
	return p, err
}

// buildPlace returns the totals that the pools of the monthly summaries make up, and caches them.
// It returns errPooling if the summaries do not fit together.
func (c *catalog) buildPlace(ctx context.Context, today population.Date) (indicator.Place, error) {
	h := c.series[0]
	if h == nil {
		return indicator.NewPlace("", "", today), nil
	}
	if changed, err := c.update(ctx, h, today); !changed || err != nil {
		return h.place, err
	}
	newest := h.entries[len(h.entries)-1]
	var head *summary.Summary
	err := c.load(ctx, []summary.Key{newest.Key}, func(s *summary.Signed) (err error) {
		head, err = s.DecodeBody()
		return err
	})
	if err != nil {
		return indicator.Place{}, err
	}
	if head == nil || head.Entry != h.months[newest.Month].Entry {
		return indicator.Place{}, errPooling
	}
	var books []indicator.Book
	for i, members := range head.Members {
		var first population.Period
		var months []*indicator.PoolMonth
		for _, e := range h.entries[:len(h.entries)-1] {
			m := h.months[e.Month]
			samePools := m.Pooling == h.months[newest.Month].Pooling && len(m.Pools) == len(head.Members)
			skipsMonth := months != nil && int(e.Month-first) != len(months)
			if !samePools || skipsMonth {
				return indicator.Place{}, errPooling
			}
			if months == nil && slices.ContainsFunc(members, func(m indicator.Member) bool { return m.First <= e.Month }) {
				first = e.Month
			}
			if first == 0 {
				m.Pools[i] = nil // it is empty
			} else if m.Pools[i] == nil {
				months = append(months, &indicator.PoolMonth{Month: new(indicator.Month)})
			} else {
				months = append(months, m.Pools[i])
			}
		}
		if b := indicator.PooledBook(members, first, months, today); len(b.Months) > 0 {
			books = append(books, b)
		}
	}
	h.builtFrom, h.builtOn = h.entries, today
	h.place = indicator.NewPlace("", "", today, books...)
	return h.place, nil
}

// Package portal computes the public pages of a province or the nation: headline figures, trends, a pyramid,
// a map, and a page for each commune or province. Package sharesite serves them.
//
// Every figure comes from the published open data files, so a change in a register shows only when a period is
// published. The server adds only its name and its outlines. A figure that is computed from a rounded cell
// is marked as approximate, and one that needs a hidden or missing cell is not shown.
package portal

import (
	"embed"
	"errors"
	"log/slog"
	"sync"
	"time"

	"tramxa/appliance/population"
	"tramxa/appliance/reporting/geo"
	"tramxa/appliance/reporting/report"
	"tramxa/localui"
	"tramxa/replication/docstore"
	"tramxa/replication/province/opendata"
)

//go:embed locale
var texts embed.FS

func init() { localui.RegisterTemplates(texts) }

// Options configures a Portal.
type Options struct {
	Path     string // URL path of the home page
	Store    docstore.Store
	Name     func() (string, error) // of the province; "" if unknown
	Outlines func(day population.Date) ([]geo.Shape, error)
	Now      func() time.Time
	Log      *slog.Logger
}

// A Portal computes pages from the published files. It is safe for concurrent use.
//
// Anybody may request its pages, so it parses each file once and draws one map at a time. It lists
// the editions on every request, so that a withdrawn file disappears at once.
type Portal struct {
	o Options

	mu    sync.Mutex
	files map[string]*file // by period, day and hash; see span.limit

	names recent[struct{}, string]
	maps  recent[mapKey, drawnMap]
}

// New returns a Portal.
func New(o Options) *Portal { return &Portal{o: o} }

// Name returns the name of the province, or "" if it is unknown.
func (p *Portal) Name() string {
	name, _ := p.names.get(struct{}{}, p.o.Now(), p.o.Name) // a page is still useful without the name
	return name
}

// A span is the length of a period in months.
type span int

const (
	month   span = 1
	quarter span = 3
	year    span = 12
)

func spanOf(m report.Months) span {
	return span((m.To.Year()-m.From.Year())*12 + m.To.Month() - m.From.Month() + 1)
}

// limit returns the number of periods that the portal shows. Older files can only be downloaded.
func (s span) limit() int { return map[span]int{month: 24, quarter: 12, year: 20}[s] }

// load returns the parsed files of the newest editions, in the order of editions.
func (p *Portal) load(editions []opendata.Edition) (list []*file, err error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	kept, counts := make(map[string]*file), make(map[span]int)
	for _, e := range editions {
		s := spanOf(e.Months())
		if counts[s]++; counts[s] > s.limit() {
			continue
		}
		key := e.Key() + " " + e.Counted.String() + " " + e.SHA256
		f := p.files[key]
		if f == nil {
			packed, err := opendata.GzippedCSV(p.o.Store, e.Months())
			if errors.Is(err, opendata.ErrUnpublished) { // withdrawn since the editions were listed
				continue
			} else if err != nil {
				return nil, err
			}
			f = &file{Edition: e}
			if f.places, err = parse(packed); err != nil {
				p.o.Log.Warn("the portal cannot read a published file", "period", e.Key(), "error", err)
			}
		}
		kept[key], list = f, append(list, f)
	}
	p.files = kept
	return list, nil
}

// recent caches a few results for a short time. It holds what depends on the name and the
// outlines, which can change without a new edition.
type recent[K comparable, V any] struct {
	mu     sync.Mutex
	since  time.Time
	values map[K]V
}

const (
	recentFor   = 10 * time.Second
	recentLimit = 32
)

// get returns the cached value of key, or else calls compute. Only one call of compute runs at a time.
func (c *recent[K, V]) get(key K, now time.Time, compute func() (V, error)) (V, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.values == nil || now.Sub(c.since).Abs() > recentFor {
		c.values, c.since = make(map[K]V), now
	}
	v, ok := c.values[key]
	if ok {
		return v, nil
	}
	v, err := compute()
	if err == nil {
		if len(c.values) >= recentLimit {
			clear(c.values)
		}
		c.values[key] = v
	}
	return v, err
}

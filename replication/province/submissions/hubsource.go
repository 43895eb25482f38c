package submissions

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"sync"
	"time"

	"tramxa/appliance/journal"
	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/appliance/reporting/calendar"
	"tramxa/appliance/reporting/coverage"
	"tramxa/appliance/reporting/indicator"
	"tramxa/appliance/reporting/report"
	"tramxa/appliance/reporting/summary"
	"tramxa/replication/fsm"
	"tramxa/replication/hub"
	"tramxa/replication/province/borders"
	"tramxa/replication/province/districts"
	"tramxa/replication/province/paper"
)

type hubSource struct{ h *hub.Hub }

// FromHub returns the Source that counts a hub's registers. A View reads them at one raft index.
func FromHub(h *hub.Hub) Source { return hubSource{h} }

func (s hubSource) View(_ context.Context, fn func(View) error) error {
	return s.h.View(func(v *fsm.View) error { return fn(HubView(s.h, v)) })
}

// HubView returns the View of a hub's state v.
func HubView(h *hub.Hub, v *fsm.View) View { return communeView{&hubReader{h: h, v: v}} }

// HubOf is the inverse of [HubView]. It returns nil if v does not read a hub.
func HubOf(v View) (*hub.Hub, *fsm.View) {
	if s, ok := v.(sumsView); ok {
		return HubOf(s.View)
	}
	if r := hubReaderOf(v); r != nil {
		return r.h, r.v
	}
	return nil, nil
}

// MayHaveFigures reports false if v reads a hub that has neither a book nor a commune's form for the months m.
// A sum would find that out only after counting every register.
func MayHaveFigures(v View, m report.Months) (bool, error) {
	r := hubReaderOf(v)
	if r == nil {
		return true, nil
	}
	stations, err1 := r.stations(r.today())
	forms, err2 := r.forms(m)
	hasBook := slices.ContainsFunc(stations, func(s summary.Station) bool { return s.Begun(m.To) })
	hasForm := slices.ContainsFunc(forms, func(f paper.Report) bool { return f.Commune != paper.Own })
	return hasBook || hasForm, cmp.Or(err1, err2)
}

// hubReaderOf returns the reader of v, or nil unless v gives the live figures of a hub.
func hubReaderOf(v View) *hubReader {
	c, _ := v.(communeView)
	r, _ := c.bookReader.(*hubReader)
	return r
}

// hubReader is the bookReader of a hub. It counts a register on demand and caches the result.
type hubReader struct {
	h *hub.Hub
	v *fsm.View
	// bulk keeps reports and filings out of the cache, where all months would evict those that pages use.
	bulk bool
	// background lifts recountBudget, for work that no user waits for.
	background bool
	recounted  uint64 // in the unit of recountBudget
	// allBooks ignores every paper.BookStart.
	allBooks bool
	// noWait accepts a round's last count if a new one would exceed pageBudget.
	noWait bool
	spent  journal.Seq // of pageBudget

	rows      map[journal.Station]fsm.StationRow // set by stations
	accepted  map[journal.Station][]paper.Gap    // set by stations
	list      []summary.Station
	listed    population.Date
	calendar  *calendar.Calendar
	heard     map[journal.Station]hub.Health
	districts []districts.District
	papers    map[report.Months][]paper.Report // by the month in which they end
	parts     []string                         // see partCodes
	partsRead bool
	matcher   *PartMatcher
	doubts    doubtFinder
}

// Keys of hub.CachedResult.
type (
	rangeKey    struct{}
	areasKey    struct{}
	formersKey  struct{}
	eventsKey   struct{}
	layoutsKey  struct{}
	methodsKey  struct{}
	editionsKey struct{}
	filingKey   report.Months
	spanKey     struct{ today population.Date }
	carriedKey  struct {
		layout string
		months report.Months
	}
	partKey struct {
		layout, code, share string
		all, own            report.Months
	}
	seriesKey struct {
		last  population.Period
		share string
	}
)

func (r *hubReader) Map(day population.Date) (*borders.Map, error) {
	return borders.MapOn(r.h, r.v, day)
}
func (r *hubReader) Changes() ([]borders.Change, error) { return borders.Changes(r.v) }
func (r *hubReader) level() coverage.Level              { return coverage.Province }
func (r *hubReader) today() population.Date             { return VietnamDate(r.h.Now()) }
func (r *hubReader) unconfirmed(source) (bool, error)   { return false, nil }
func (r *hubReader) checkQuery(*aggregator) error       { return nil }

func (r *hubReader) stations(today population.Date) ([]summary.Station, error) {
	if r.list != nil && r.listed == today {
		return r.list, nil
	}
	books, err := r.countedBooks()
	if err != nil {
		return nil, err
	}
	list, rows := make([]summary.Station, len(books)), make(map[journal.Station]fsm.StationRow)
	r.accepted = make(map[journal.Station][]paper.Gap)
	for i, b := range books {
		months, err1 := hub.CachedResult(r.h, r.v, b.StationRow, rangeKey{}, summary.ReadRange)
		epoch, _, err2 := r.v.Epoch(b.Station, b.Epoch)
		span, err3 := SpanOf(r.h, r.v, hub.Book{StationRow: b.StationRow}, today)
		if err := errors.Join(err1, err2, err3); err != nil {
			return nil, err
		}
		rows[b.Station] = b.StationRow
		r.accepted[b.Station] = b.Start.Value.Accepted
		list[i] = summary.Station{Book: summary.Book{Station: b.Station, Empty: b.Lane[0].Seq == 0, Range: months, Span: span.Clip(b.From, b.To)},
			Unit: b.Unit, Name: b.Name, From: b.From, To: b.To, Joined: population.PeriodOf(dayAt(epoch.At)), Fenced: b.Fenced}
		if b.Postponed {
			list[i].Postponed, list[i].Opened = true, span.Opened
			list[i].First = max(months.First, b.From)
		}
	}
	r.list, r.listed, r.rows = list, today, rows
	return list, nil
}

// SpanOf returns the observed span of a book, limited to the months in which it counts for the province.
func SpanOf(h *hub.Hub, v *fsm.View, b hub.Book, today population.Date) (coverage.Span, error) {
	s, err := hub.CachedResult(h, v, b.StationRow, spanKey{today}, func(book *register.View) (coverage.Span, error) {
		return coverage.SpanOf(book, today)
	})
	return s.Clip(b.From, b.To), err
}

func (r *hubReader) areas(k source) (summary.Areas, error) {
	return hub.CachedResult(r.h, r.v, r.rows[k.Station], areasKey{}, summary.ReadAreas)
}

// formerNames returns the former commune of each area of a register.
func (r *hubReader) formerNames(s journal.Station) ([]string, error) {
	return hub.CachedResult(r.h, r.v, r.rows[s], formersKey{}, func(book *register.View) (names []string, _ error) {
		for _, a := range book.Areas() {
			names = append(names, a.Former)
		}
		return names, book.Err()
	})
}

func (r *hubReader) readCalendar() (calendar.Calendar, error) {
	if r.calendar == nil {
		d, err := calendars.Get(r.v, calendarKey)
		if err != nil {
			return d.Value, err
		}
		r.calendar = new(d.Value.Sorted())
	}
	return *r.calendar, nil
}

func (r *hubReader) status(k source, now time.Time) (summary.Status, error) {
	c, err1 := r.readCalendar()
	stored, err2 := StationHealth(r.v, k.Station)
	if r.heard == nil {
		r.heard = r.h.StationHealth()
	}
	var err3 error
	if r.districts == nil {
		r.districts, err3 = districts.List(r.v, now)
	}
	row := r.rows[k.Station]
	relay, _ := districts.Of(r.districts, k.Station)
	s := summary.Status{Contact: row.Contact, Problems: problems(row, newer(stored, r.heard[k.Station], now), c, relay.State == districts.CutOff, now)}
	err4 := readReminders(r.v, k.Station, &s)
	return s, cmp.Or(err1, err2, err3, err4)
}

func (r *hubReader) due(month population.Period) (summary.Due, error) {
	newest := summary.ReadDue(r.v.Register(0), month)
	books, err := hub.Books(r.v)
	for _, s := range books {
		if d := summary.ReadDue(r.v.Register(s.Station), month); d.From > newest.From {
			newest = d
		}
	}
	return newest, err
}

func (r *hubReader) deadline(month population.Period) (Deadline, error) {
	c, err := r.readCalendar()
	if err != nil {
		return Deadline{}, err
	}
	return deadline(c, month, r.due)
}

func (r *hubReader) filing(k source, m report.Months) (*summary.Filing, error) {
	row := r.rows[k.Station]
	count := func(book *register.View) (*summary.Filing, error) {
		events, err1 := hub.CachedResult(r.h, r.v, row, eventsKey{}, report.MonthlyEventCounts)
		areas, err2 := r.areas(k)
		f, err3 := summary.ReadFiling(book, k.station.Range, areas, events, m)
		return &f, cmp.Or(err1, err2, err3)
	}
	if r.bulk {
		return count(r.v.Register(k.Station))
	}
	return hub.CachedResult(r.h, r.v, row, filingKey(m), count)
}

// recountBudget limits the work that one View spends on editions that are not cached, in records times closed
// months. The editions of further registers are unknown until [Run] has counted them.
const recountBudget = 2_000_000

var errOverBudget = errors.New("recount budget exceeded")

func (r *hubReader) editions(k source) (*summary.Editions, error) {
	e, err := hub.CachedResult(r.h, r.v, r.rows[k.Station], editionsKey{}, func(book *register.View) (*summary.Editions, error) {
		if r.recounted >= recountBudget && !r.background {
			return nil, errOverBudget
		}
		r.recounted += uint64(book.Applied()) * uint64(max(k.Closed+1, k.First)-k.First)
		return summary.ReadEditions(book)
	})
	if errors.Is(err, errOverBudget) {
		return nil, nil
	}
	return e, err
}

func (r *hubReader) signed(k source, m report.Months) (signed, known bool, err error) {
	book := r.v.Register(k.Station)
	return report.SignedReport(book, m.Form(), m) != nil, true, book.Err()
}

func (r *hubReader) layouts() (all []report.Layout, _ error) {
	books, err := hub.Books(r.v)
	for _, s := range books {
		adopted, err := hub.CachedResult(r.h, r.v, s, layoutsKey{}, summary.AdoptedLayouts)
		if err != nil {
			return nil, err
		}
		all = append(all, adopted...)
	}
	return all, err
}

func (r *hubReader) carried(c *aggregator, k source) (bool, error) {
	return hub.CachedResult(r.h, r.v, r.rows[k.Station], carriedKey{c.layout.ID, k.months}, func(book *register.View) (bool, error) {
		return report.CarriedTotalsComplete(book, c.layout, k.months), book.Err()
	})
}

// shareOf converts an assignment of households to communes.
func shareOf(station journal.Station, a borders.Assignment) summary.Share {
	s := summary.Share{Station: station, Communes: a.Communes}
	if a.Commune == "" {
		s.Stamp, s.Main, s.At = a.Stamp, a.Main, a.At
	}
	return s
}

func (r *hubReader) report(c *aggregator, k source, code string) (*report.Report, error) {
	share := c.land.Of(k.Station)
	count := func(book *register.View) (*report.Report, error) {
		part, err := summary.CountReport(book, c.layout, k.months, shareOf(k.Station, share), code)
		if err != nil {
			return nil, err
		}
		return c.adapt(part, k, code), nil
	}
	if r.bulk {
		return count(r.v.Register(k.Station))
	}
	return hub.CachedResult(r.h, r.v, r.rows[k.Station], partKey{c.layout.ID, code, share.Stamp, c.months, k.months}, count)
}

func (r *hubReader) methods(s journal.Station) (bool, error) {
	return hub.CachedResult(r.h, r.v, r.rows[s], methodsKey{}, coverage.MethodsAtOpening)
}

// counting serializes the counting of series, so that concurrent requests for the same one use the cached result.
var counting sync.Mutex

func (r *hubReader) series(k *summary.Station, a borders.Assignment, last population.Period) (map[string]indicator.Series, bool, error) {
	row, share := r.rows[k.Station], shareOf(k.Station, a)
	methods, err1 := r.methods(k.Station)
	counting.Lock()
	defer counting.Unlock()
	parts, err2 := hub.CachedResult(r.h, r.v, row, seriesKey{last, share.Stamp}, func(book *register.View) (map[string]indicator.Series, error) {
		return report.Series(book, last, share.Partition())
	})
	return parts, methods, cmp.Or(err1, err2)
}

package submissions

import (
	"cmp"
	"context"
	"slices"
	"time"

	"tramxa/appliance/journal"
	"tramxa/appliance/population"
	"tramxa/appliance/reporting/calendar"
	"tramxa/appliance/reporting/circular"
	"tramxa/appliance/reporting/coverage"
	"tramxa/appliance/reporting/indicator"
	"tramxa/appliance/reporting/report"
	"tramxa/appliance/reporting/summary"
	"tramxa/replication/province/borders"
)

// sourceFunc is a Source whose Views need no cleanup.
type sourceFunc func(context.Context) (View, error)

func (f sourceFunc) View(ctx context.Context, fn func(View) error) error {
	v, err := f(ctx)
	if err != nil {
		return err
	}
	return fn(v)
}

// storedReader holds what the bookReaders of a district and of a stored province share: it reads reports
// and series from the stations' summaries.
type storedReader struct {
	ctx      context.Context
	archive  *Archive
	province string
	version  string
	now      time.Time

	list     []summary.Station
	adopted  []report.Layout
	calendar calendar.Calendar

	books  *catalog // nil until needed
	loaded map[summary.Key]*summary.Summary
}

func (a *Archive) newReader(ctx context.Context, province, version string) storedReader {
	return storedReader{ctx: ctx, archive: a, province: province, version: version, now: a.now(), loaded: make(map[summary.Key]*summary.Summary)}
}

func (r *storedReader) today() population.Date                    { return VietnamDate(r.now) }
func (r *storedReader) areas(k source) (summary.Areas, error)     { return k.Areas, nil }
func (r *storedReader) contact(string, []source) (Contact, error) { return Contact{}, nil }
func (r *storedReader) readCalendar() (calendar.Calendar, error)  { return r.calendar, nil }
func (r *storedReader) layouts() ([]report.Layout, error)         { return r.adopted, nil }

func (r *storedReader) editions(k source) (*summary.Editions, error) { return k.Editions, nil }

func (r *storedReader) status(k source, _ time.Time) (summary.Status, error) {
	return k.station.Status, nil
}

func (r *storedReader) stations(today population.Date) ([]summary.Station, error) {
	for i := range r.list {
		if span := &r.list[i].Span; !span.Opened.IsZero() {
			span.Today = today
		}
	}
	return r.list, nil
}

func (r *storedReader) openBooks() (err error) {
	if r.books == nil {
		r.books, err = r.archive.catalog(r.ctx, r.province, r.version, false)
	}
	return err
}

// summaryOf returns a station's summary of a month, or its newest if that is earlier. It returns nil if there is none.
func (r *storedReader) summaryOf(station journal.Station, month population.Period) (*summary.Summary, error) {
	if err := r.openBooks(); err != nil {
		return nil, err
	}
	keyOf := func(station journal.Station) summary.Key {
		_, last := r.books.months(station)
		return summary.Key{Station: station, Month: min(month, last)}
	}
	key := keyOf(station)
	if s, ok := r.loaded[key]; ok || key.Month == 0 {
		return s, nil
	}
	var keys []summary.Key // the caller will ask for the other stations too
	for i := range r.list {
		k := keyOf(r.list[i].Station)
		if _, ok := r.loaded[k]; !ok {
			keys = append(keys, k)
		}
	}
	err := r.books.bodies(r.ctx, keys, r.loaded)
	return r.loaded[key], err
}

func (r *storedReader) checkQuery(c *aggregator) error {
	return checkSummarized(c.layout, c.months, r.adopted, summary.Periods)
}

// checkSummarized returns ErrNotSummarized unless summaries have reports in the layout's form for the months m.
func checkSummarized(l report.Layout, m report.Months, adopted []report.Layout, periods func(population.Period, bool) []summary.Period) error {
	for _, p := range periods(m.To, false) {
		if usual, err := p.Layout(adopted); err == nil && p.Months == m && usual.ID == l.ID {
			return nil
		}
	}
	return ErrNotSummarized
}

// find returns the stored report of k's households in a commune, or nil.
func (r *storedReader) find(c *aggregator, k source, code string) (*summary.Summary, *summary.Report, error) {
	s, err := r.summaryOf(k.Station, k.months.To)
	if s == nil {
		return nil, nil, err
	}
	return s, s.Find(c.layout.Form, k.months, shareOf(k.Station, c.land.Of(k.Station)).Piece(code)), nil
}

func (r *storedReader) report(c *aggregator, k source, code string) (*report.Report, error) {
	s, stored, err := r.find(c, k, code)
	switch {
	case err != nil:
		return nil, err
	case stored != nil:
		part, err := stored.Unpack(c.layout)
		if err != nil {
			return nil, nil // an inconsistent report is missing; it must not hide the others
		}
		part.AsOf = cmp.Or(part.AsOf, s.Seq)
		return c.adapt(part, k, code), nil
	case s != nil && c.ownBorders && slices.ContainsFunc(s.Reports, func(o summary.Report) bool {
		return o.Form == c.layout.Form && o.From == k.months.From && o.To == k.months.To
	}):
		return nil, ErrNotSummarized // the register was divided in another way
	case k.Span.Opened.IsZero():
		part, err := report.Empty(c.layout, k.months)
		return c.adapt(part, k, code), err
	case k.months.To < k.Span.First():
		part := report.Missing(c.layout, k.months)
		part.Opened = k.Span.Opened
		return c.adapt(part, k, code), nil
	}
	return nil, nil
}

func (r *storedReader) series(k *summary.Station, a borders.Assignment, _ population.Period) (map[string]indicator.Series, bool, error) {
	if err := r.openBooks(); err != nil {
		return nil, false, err
	}
	pieces, err := r.books.pieces(r.ctx, k.Station, cmp.Or(k.Span.Today, r.today()))
	share, parts := shareOf(k.Station, a), make(map[string]indicator.Series)
	for piece, s := range pieces {
		if piece.Share == share.Stamp {
			parts[piece.Commune] = s
		}
	}
	if len(parts) == 0 && len(pieces) > 0 {
		return nil, false, ErrNotSummarized
	}
	return parts, k.Methods, err
}

// limitToReceived ends the reported months of k before the first whose summary has not arrived.
func (r *storedReader) limitToReceived(k *summary.Station) {
	if k.Span.Opened.IsZero() {
		return
	}
	oldest := population.MonthPeriod(int(r.today().Year)-summary.MaxYears, 1)
	_, newest := r.books.months(k.Station)
	if gap := r.books.firstGap(k.Station, max(k.Span.First(), oldest)); gap <= k.Span.Last || gap < newest {
		k.Span, k.Closed = k.Span.Clip(0, gap-1), min(k.Closed, gap-1)
	}
}

// defaultDue is the deadline of a month that no summary gives one for.
var defaultDue = summary.Due{Days: circular.DefaultDueDays}

// A District describes the stations that report to a district.
type District struct {
	Name     string
	Calendar calendar.Calendar
	Stations []DistrictStation
}

// A DistrictStation is a station on a district's roster.
type DistrictStation struct {
	Station   journal.Station
	Name      string
	Commune   borders.Unit
	From, To  population.Period // as in hub.Book
	Joined    population.Period // when it was registered; if 0, the first month of its register
	Fenced    bool
	Contact   time.Time
	Confirmed journal.Seq // the newest record that the province has acknowledged
}

// District returns the Source of a district. Its parts are the communes of d's stations, in all months.
func (a *Archive) District(d District) Source {
	return sourceFunc(func(ctx context.Context) (View, error) {
		r := &districtReader{storedReader: a.newReader(ctx, "", ""), land: borders.Map{Province: borders.Province{Name: d.Name}, Communes: []borders.Commune{}},
			confirmed: make(map[journal.Station]journal.Seq)}
		return communeView{r}, r.read(d)
	})
}

type districtReader struct {
	storedReader
	land      borders.Map
	confirmed map[journal.Station]journal.Seq
}

// read builds the sorted lists of the district's stations and communes, and completes each station from its newest summary.
func (r *districtReader) read(d District) error {
	r.calendar = d.Calendar.Sorted()
	for _, s := range d.Stations {
		k := summary.Station{
			Book: summary.Book{Station: s.Station, Empty: true},
			Unit: s.Commune.Code, Name: s.Name,
			From: s.From, To: s.To, Joined: s.Joined, Fenced: s.Fenced,
		}
		if !s.Contact.IsZero() {
			k.Status.Contact = s.Contact.Unix()
		}
		if s.Fenced {
			k.Status.Problems = []string{string(Stopped)}
		} else if isSilent(k.Status.Contact, r.calendar, r.now) {
			k.Status.Problems = []string{string(Silent)}
		}
		at := slices.IndexFunc(r.list, func(o summary.Station) bool { return o.Station > s.Station })
		if at < 0 {
			at = len(r.list)
		}
		r.list = slices.Insert(r.list, at, k)
		r.confirmed[s.Station] = s.Confirmed
		r.land.Assign(s.Station, borders.Assignment{Commune: k.Unit, Communes: []string{k.Unit}})
		at, ok := slices.BinarySearchFunc(r.land.Communes, k.Unit, func(c borders.Commune, code string) int { return cmp.Compare(c.Code, code) })
		if !ok {
			r.land.Communes = slices.Insert(r.land.Communes, at, borders.Commune{Unit: s.Commune, Stations: []journal.Station{}})
		}
		if s.To == 0 {
			c := &r.land.Communes[at]
			c.Stations = append(c.Stations, s.Station)
		}
	}
	for i := range r.list {
		k := &r.list[i]
		newest, err := r.summaryOf(k.Station, population.PeriodOf(r.today())+1) // a station's clock may be a little ahead
		if err != nil {
			return err
		}
		if newest == nil || newest.Book == nil {
			continue
		}
		k.Book = *newest.Book
		k.Joined = cmp.Or(k.Joined, newest.Book.First)
		k.Span = k.Span.Clip(k.From, k.To)
		r.limitToReceived(k)
		if k.To == 0 {
			r.adopted = append(r.adopted, newest.Layouts...)
		}
	}
	return nil
}

func (r *districtReader) Changes() ([]borders.Change, error) { return nil, nil }
func (r *districtReader) level() coverage.Level              { return coverage.District }

func (r *districtReader) Map(day population.Date) (*borders.Map, error) {
	land := r.land
	land.Day = day.Last()
	return &land, nil
}

func (r *districtReader) unconfirmed(k source) (bool, error) {
	s, err := r.summaryOf(k.Station, k.months.To)
	return s != nil && s.Seq > r.confirmed[k.Station], err
}

func (r *districtReader) deadline(month population.Period) (Deadline, error) {
	return deadline(r.calendar, month, func(month population.Period) (summary.Due, error) {
		newest := defaultDue
		for i := range r.list {
			s, err := r.summaryOf(r.list[i].Station, month)
			if err != nil {
				return newest, err
			}
			if s != nil && s.Due.From > newest.From {
				newest = s.Due
			}
		}
		return newest, nil
	})
}

func (r *districtReader) filing(k source, m report.Months) (*summary.Filing, error) {
	s, err := r.summaryOf(k.Station, m.To)
	f := filingIn(s, k, m)
	if f != nil {
		return f, err
	}
	// Releases up to 0.4.0 send only the latest edition's number and date, with its figures.
	if p := s.Find(m.Form(), m, summary.Piece{}); p != nil {
		f = (&summary.Filing{Signed: p.Record != 0, Edition: p.Issue})
		if p.Issue > 1 {
			f.Reissued = p.Date
		} else {
			f.SignedOn = p.Date
		}
	}
	return f, err
}

func (r *districtReader) signed(k source, m report.Months) (signed, known bool, err error) {
	f, err := r.filing(k, m)
	return f != nil && f.Signed, f != nil, err
}

// filingIn returns the filing of k in s, which may be nil or of another month. It returns nil if s is from a
// release that sends no filings of quarters and years.
func filingIn(s *summary.Summary, k source, m report.Months) *summary.Filing {
	if s == nil || s.Month != m.To {
		return new(summary.Filing)
	}
	list := *s.FilingsOf(m)
	if list == nil && m.From != m.To {
		return nil
	}
	if i := slices.IndexFunc(list, func(f summary.Filing) bool { return f.Station == k.Station }); i >= 0 {
		return &list[i]
	}
	return new(summary.Filing)
}

func (r *districtReader) carried(c *aggregator, k source) (bool, error) {
	_, stored, err := r.find(c, k, "")
	return stored != nil && len(stored.Carried) > 0, err
}

// A Province describes a province that reports to the nation.
type Province struct {
	Code, Name string
	Communes   int       // how many it has by the built-in list; 0 if that is unknown
	Contact    time.Time // when its hub last sent anything
	// Key identifies the hub whose editions count: the public key that the nation has pinned.
	Key string
	// Version changes whenever one of its summaries does. If it is "", every View reads the index.
	Version string
	// Reason is shown on the board. If it is Unavailable, the Store is not read.
	Reason Reason
}

// Province returns the Source of one province at the nation. Its parts are communes.
func (a *Archive) Province(p Province) Source {
	return sourceFunc(func(ctx context.Context) (View, error) {
		r, err := a.readProvince(ctx, p, newNationDocuments(a.Documents))
		if err == nil && r.head != nil {
			err = r.openBooks()
		}
		for i := 0; err == nil && i < len(r.list); i++ {
			r.limitToReceived(&r.list[i])
		}
		return oneProvinceView{communeView{r}, r}, err
	})
}

// provinceReader is the bookReader of a province's summaries. The board and the coverage need only its totals.
type provinceReader struct {
	storedReader
	Province
	docs   *nationDocuments
	totals *catalog
	first  population.Period
	head   *summary.Summary // the newest total; nil if there is none
}

func (a *Archive) readProvince(ctx context.Context, p Province, docs *nationDocuments) (_ *provinceReader, err error) {
	r := &provinceReader{storedReader: a.newReader(ctx, p.Code, p.Version), Province: p, docs: docs}
	if p.Reason == Unavailable {
		return r, nil
	}
	if r.totals, err = a.catalog(ctx, p.Code, p.Version, true); err != nil {
		return nil, err
	}
	first, last := r.totals.months(0)
	key := summary.Key{Month: last}
	if err := r.totals.bodies(ctx, []summary.Key{key}, r.loaded); err != nil {
		return nil, err
	}
	if head := r.loaded[key]; head != nil && head.Land != nil && head.Calendar != nil {
		r.first, r.head, r.list, r.adopted, r.calendar = first, head, slices.Clone(head.Stations), head.Layouts, *head.Calendar
	}
	return r, nil
}

// total returns the province's total of a month, or of the nearest that has one. It returns nil if there is none.
func (r *provinceReader) total(month population.Period) (_ *summary.Summary, err error) {
	if r.head == nil {
		return nil, nil
	}
	key := summary.Key{Month: min(max(month, r.first), r.head.Month)}
	if _, ok := r.loaded[key]; !ok {
		err = r.totals.bodies(r.ctx, []summary.Key{key}, r.loaded)
	}
	return r.loaded[key], err
}

func (r *provinceReader) level() coverage.Level            { return coverage.Province }
func (r *provinceReader) unconfirmed(source) (bool, error) { return false, nil }

func (r *provinceReader) Changes() (list []borders.Change, _ error) {
	for i := 0; r.head != nil && i < len(r.head.Changes); i++ {
		c := &r.head.Changes[i]
		change := borders.Change{Kind: borders.Kind(c.Kind), Day: c.Day, To: borders.Unit(c.To), Founds: c.Founds, Station: c.Station}
		for _, u := range c.From {
			change.From = append(change.From, borders.Unit(u))
		}
		list = append(list, change)
	}
	return list, nil
}

func (r *provinceReader) Map(day population.Date) (*borders.Map, error) {
	land := &borders.Map{Day: day.Last(), Province: borders.Province{Code: r.Code, Name: r.Name}, Communes: []borders.Commune{}}
	month := population.PeriodOf(land.Day)
	changes, _ := r.Changes() // never fails
	// A total has the borders of its month's end. Before the first change of a month, those of the month before apply.
	inMonth := slices.DeleteFunc(changes, func(c borders.Change) bool {
		return population.PeriodOf(c.Day) != month || c.Day.Days() > r.head.Counted.Days()
	})
	if n := len(inMonth); n > 0 && inMonth[n-1].Day.Days() > land.Day.Days() {
		month--
		if inMonth[0].Day.Days() <= land.Day.Days() {
			return nil, ErrNotSummarized
		}
	}
	s, err := r.total(month)
	if s == nil || s.Land == nil {
		return land, err
	}
	land.Stamp, land.Province.Name = s.Land.Stamp, cmp.Or(s.Land.Name, r.Name)
	for _, c := range s.Land.Communes {
		land.Communes = append(land.Communes, borders.Commune{Unit: borders.Unit(c.Unit), Stations: append([]journal.Station{}, c.Stations...)})
	}
	for _, share := range s.Land.Shares {
		a := borders.Assignment{Communes: share.Communes, Stamp: share.Stamp}
		if share.Stamp == "" && len(share.Communes) == 1 {
			a.Commune = share.Communes[0]
		}
		land.Assign(share.Station, a)
	}
	return land, nil
}

func (r *provinceReader) deadline(month population.Period) (Deadline, error) {
	return deadline(r.calendar, month, func(month population.Period) (summary.Due, error) {
		s, err := r.total(month)
		if s == nil || s.Due.From > month {
			return defaultDue, err
		}
		return s.Due, nil
	})
}

func (r *provinceReader) filing(k source, m report.Months) (*summary.Filing, error) {
	s, err := r.total(m.To)
	return filingIn(s, k, m), err
}

// signed cannot tell, because a hub that sends no editions sends no filings of quarters and years either.
func (r *provinceReader) signed(source, report.Months) (signed, known bool, err error) {
	return false, false, nil
}

// checkQuery accepts six and nine months in the quarterly form, unless the hub's release does not send them.
func (r *provinceReader) checkQuery(c *aggregator) error {
	if !isLongTotal(c.layout, c.months) {
		return r.storedReader.checkQuery(c)
	}
	books, err1 := r.sum(c)
	withPaper, err2 := r.paperSum(c)
	if err := cmp.Or(err1, err2); err != nil {
		return err
	}
	if books == nil && withPaper == nil {
		return ErrNotSummarized
	}
	return checkSummarized(c.layout, c.months, r.adopted, summary.HubPeriods)
}

// sum returns the province's stored sum for c, or nil.
func (r *provinceReader) sum(c *aggregator) (*summary.Report, error) {
	s, err := r.total(c.months.To)
	if s == nil {
		return nil, err
	}
	return s.Find(c.layout.Form, c.months, summary.Piece{}), nil
}

func (r *provinceReader) carried(c *aggregator, k source) (bool, error) {
	sum, err := r.sum(c)
	return sum != nil && slices.Contains(sum.Carried, k.Station), err
}

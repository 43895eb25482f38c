package submissions

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"tramxa/appliance/journal"
	"tramxa/appliance/lib/smallsort"
	"tramxa/appliance/population"
	"tramxa/appliance/reporting/calendar"
	"tramxa/appliance/reporting/coverage"
	"tramxa/appliance/reporting/indicator"
	"tramxa/appliance/reporting/report"
	"tramxa/appliance/reporting/summary"
	"tramxa/replication/province/borders"
)

// A Region is a named group of provinces.
type Region struct {
	Code, Name string
	Provinces  []Province
}

// Nation returns the Source of the whole country, or of the named region. Its parts are the provinces.
func (a *Archive) Nation(region string, provinces []Province) Source {
	if region != "" {
		return a.provinces(coverage.Region, region, singly(provinces))
	}
	return a.provinces(coverage.Nation, "", singly(provinces))
}

// Regions returns the Source of the whole country. Its parts are the regions, which must not overlap.
func (a *Archive) Regions(name string, regions []Region) Source {
	return a.provinces(coverage.Regions, name, slices.Clone(regions))
}

// singly returns a region for each province.
func singly(provinces []Province) []Region {
	list := make([]Region, len(provinces))
	for i, p := range provinces {
		list[i] = Region{p.Code, p.Name, provinces[i : i+1]}
	}
	return list
}

func (a *Archive) provinces(level coverage.Level, name string, parts []Region) Source {
	smallsort.Func(parts, func(a, b Region) int { return cmp.Compare(a.Code, b.Code) })
	return sourceFunc(func(ctx context.Context) (View, error) {
		v := &provincesView{kind: level, name: name}
		for _, region := range parts {
			part := provinceGroup{Commune: borders.Commune{Unit: borders.Unit{Code: region.Code, Name: region.Name}, Stations: []journal.Station{}}}
			for _, p := range region.Provinces {
				r, err := a.readProvince(ctx, p)
				if err != nil {
					return nil, fmt.Errorf("province %s: %w", p.Code, err)
				}
				part.provinces = append(part.provinces, r)
			}
			v.parts = append(v.parts, part)
		}
		return v, nil
	})
}

// provincesView is the View of a territory whose parts are provinces or regions. It condenses the
// results of each province's communeView, and reads no summaries of stations.
type provincesView struct {
	kind  coverage.Level
	name  string
	parts []provinceGroup
}

// A provinceGroup is one part of a provincesView.
type provinceGroup struct {
	borders.Commune
	provinces []*provinceReader
}

func (v *provincesView) level() coverage.Level              { return v.kind }
func (v *provincesView) Changes() ([]borders.Change, error) { return nil, nil }

func (v *provincesView) Map(day population.Date) (*borders.Map, error) { return v.land(day), nil }

func (v *provincesView) layouts() (adopted []report.Layout, _ error) {
	for _, part := range v.parts {
		for _, p := range part.provinces {
			adopted = append(adopted, p.adopted...)
		}
	}
	return adopted, nil
}

func (v *provincesView) land(day population.Date) *borders.Map {
	land := &borders.Map{Day: day.Last(), Province: borders.Province{Name: v.name}, Communes: []borders.Commune{}}
	for _, part := range v.parts {
		land.Communes = append(land.Communes, part.Commune)
	}
	return land
}

// count adds the states of a province's communes to c. A province without communes counts as not joined.
func (c *CommuneCoverage) count(p *provinceReader, communes coverage.Counts) {
	if communes.Total() == 0 {
		communes.NotJoined = max(p.Communes, 1)
	}
	c.Communes.Merge(communes)
	c.State = c.Communes.State()
	c.paper, c.paperComplete = c.Communes.Paper, c.Communes.Reported() == c.Communes.Total()
}

func (v *provincesView) newStates() []CommuneCoverage {
	list := make([]CommuneCoverage, len(v.parts))
	for i, part := range v.parts {
		list[i].Unit, list[i].State = part.Unit, coverage.NotJoined
	}
	return list
}

func (v *provincesView) coverage(land *borders.Map, m report.Months) ([]CommuneCoverage, error) {
	states := v.newStates()
	for i, part := range v.parts {
		for _, p := range part.provinces {
			day := land.Day
			if day.Days() < p.today().Days() {
				day = population.PeriodOf(day).Last() // the borders that every province has
			}
			communes, err := p.Map(day)
			if err != nil {
				return nil, err
			}
			cover, err := Coverage(communeView{p}, communes, m)
			if err != nil {
				return nil, err
			}
			states[i].count(p, cover.States)
		}
	}
	return states, nil
}

// board gives each part the state of its slowest commune that has a book. Each province has its own deadline;
// that of the board is the latest.
func (v *provincesView) board(ctx context.Context, m report.Months, now time.Time) (*Board, error) {
	b, states, month := newBoard(m, now), v.newStates(), m.To
	for i, part := range v.parts {
		row := Row{Unit: part.Unit, State: Signed, Reasons: []Reason{}, Stations: []Station{}}
		for _, p := range part.provinces {
			inner, err := communeView{p}.board(ctx, m, now)
			if err != nil {
				return nil, fmt.Errorf("province %s: %w", p.Code, err)
			}
			if p.head != nil && (b.Month == 0 || inner.Due.Days() > b.Due.Days()) {
				b.Deadline = inner.Deadline
			}
			row.addProvince(p, inner, now)
			states[i].count(p, inner.Cover.States)
		}
		if len(part.provinces) == 0 {
			row.State = Open
		}
		slices.Sort(row.Reasons)
		row.Reasons, row.Coverage, row.Communes = slices.Compact(row.Reasons), states[i].State, states[i].Communes
		if states[i].paper > 0 {
			row.Paper = &PaperFiling{Complete: states[i].reported()}
		}
		b.add(row)
	}
	if b.Month == 0 {
		b.Deadline = Deadline{month, defaultDue.Days, calendar.Calendar{}.After(month.Last(), defaultDue.Days)}
	}
	b.Cover = coverOf(v.kind, v.land(month.Last()), states, nil)
	return b, nil
}

// addProvince adds a province's board to the row of its part.
func (row *Row) addProvince(p *provinceReader, b *Board, now time.Time) {
	state, started := Signed, false
	for i := range b.Rows {
		c := &b.Rows[i]
		if c.Overdue && (c.PaperDue || c.Coverage != coverage.NotJoined) {
			row.OverdueCommunes++
		}
		if c.Coverage == coverage.NotJoined {
			continue
		}
		row.EditionDue = row.EditionDue || c.EditionDue
		row.EditionUnknown = row.EditionUnknown || c.EditionUnknown
		state = slowest(state, c.State)
		started = true
		if c.State == Signed {
			row.Signed++
		} else if c.Late {
			row.LateCommunes++
		}
	}
	if !started {
		state = Open
	}
	isAwaited := func(c Row) bool { return c.Paper == nil || c.Overdue } // an incomplete form has arrived too
	allIn := b.Cover.Communes > 0 && (b.Cover.Reported() == b.Cover.Communes || !slices.ContainsFunc(b.Rows, isAwaited))
	overdueUnstarted := !started && b.Overdue() // no commune has joined, and the deadline has passed
	row.State = slowest(row.State, state)
	row.Late = row.Late || row.LateCommunes > 0 || overdueUnstarted
	row.Overdue = row.Overdue || row.OverdueCommunes > 0 || overdueUnstarted && !allIn
	row.Outstanding = mergeOutstanding(row.Outstanding, b.Outstanding, false)
	switch {
	case p.Reason != "":
		row.Reasons = append(row.Reasons, p.Reason)
	case p.head == nil:
		row.Reasons = append(row.Reasons, NoSummaries)
	case !p.Contact.IsZero() && isSilent(p.Contact.Unix(), p.calendar, now):
		row.Reasons = append(row.Reasons, Silent)
	}
	if !p.Contact.IsZero() && (row.Heard.IsZero() || p.Contact.Before(row.Heard)) {
		row.Heard = p.Contact.UTC()
	}
}

// aggregate adds up the provinces' totals of the report that q selects, with a line for each chosen part.
func (v *provincesView) aggregate(ctx context.Context, q Query) (*Sum, error) {
	adopted, _ := v.layouts() // never fails
	layout, err := summary.Period{Form: q.Form, Months: q.Months}.Layout(adopted)
	if err != nil {
		return nil, err
	}
	land := v.land(q.Months.To.Last())
	_, err = report.Empty(layout, q.Months) // validates the months
	if err := cmp.Or(err, checkSummarized(layout, q.Months, adopted), checkCodes(land, q.Communes)); err != nil {
		return nil, err
	}
	sum := &Sum{Report: report.Missing(layout, q.Months)}
	states := v.newStates()
	var all []*report.Report
	var basis coverage.Basis
	for i, part := range v.parts {
		if !isChosen(q.Communes, part.Code) {
			continue
		}
		l := Line{Commune: part.Commune, Closed: true}
		received := false
		var reports []*report.Report
		for _, p := range part.provinces {
			t, err := p.totalOf(layout, q, &l.editions)
			if err := cmp.Or(err, ctx.Err()); err != nil {
				return nil, fmt.Errorf("province %s: %w", p.Code, err)
			}
			states[i].count(p, t.communes)
			l.Closed = l.Closed && t.closed
			if t.first != 0 {
				l.First = min(cmp.Or(l.First, t.first), t.first)
			}
			received = received || t.report != nil
			if t.report == nil {
				t.report = report.Missing(layout, q.Months)
			} else if basis == "" || basis == t.basis {
				basis = t.basis
			} else {
				basis = coverage.Mixed
			}
			t.report.Unit = p.Code
			reports = append(reports, t.report)
		}
		if received {
			if l.Report, err = report.RollUpTotals(reports); err != nil {
				return nil, err
			}
		}
		l.Complete = states[i].State == coverage.Closed
		l.Communes = states[i].Communes
		l.Reported = states[i].reported()
		l.Paper = states[i].paper > 0
		all = append(all, reports...)
		sum.Lines = append(sum.Lines, l)
	}
	if len(all) > 0 {
		if sum.Report, err = report.RollUpTotals(all); err != nil {
			return nil, err
		}
	}
	sum.Cover = new(coverOf(v.kind, land, states, q.Communes))
	sum.Cover.Basis = cmp.Or(basis, coverage.AsKnownNow)
	sum.noteEditions()
	return sum, nil
}

// A provinceTotal is a province's share of a sum.
type provinceTotal struct {
	report   *report.Report // nil if it is missing
	basis    coverage.Basis
	communes coverage.Counts
	first    population.Period // see Line
	closed   bool
}

// totalOf returns the province's share of a sum, and adds the state of its signed reports to editions.
func (r *provinceReader) totalOf(layout report.Layout, q Query, editions *editionState) (t provinceTotal, err error) {
	m := q.Months
	c := &aggregator{v: communeView{r}, months: m, layout: layout}
	if err := c.findBooks(m.To.Last()); err != nil {
		return t, err
	}
	stored, err := r.sum(c)
	if err != nil {
		return t, err
	}
	if stored != nil {
		if sum, err := stored.Unpack(layout); err == nil { // an inconsistent sum is missing; it must not hide the others
			t.report, t.basis = sum, stored.Basis
		}
	}
	t.closed = t.report != nil
	signed := t.report != nil && t.basis != coverage.AsKnownNow
	withPaper, err := r.paperSum(c)
	if err != nil {
		return t, err
	}
	var paper paperLines
	if withPaper != nil && !q.NoPaper {
		if sum, err := withPaper.Unpack(layout); err == nil {
			t.report, t.basis, paper = sum, withPaper.Basis, withPaper.Lines
		}
	}
	for _, commune := range c.land.Communes {
		books := c.books[commune.Code]
		state := stateOf(books)
		if t.report == nil && state != coverage.NotJoined || paper.lacksPart(commune.Code, state) {
			state = coverage.Partial
		}
		t.communes.Add(state)
		if line, ok := paper[commune.Code]; ok {
			t.communes.AddPaper(state, 1, line.Complete)
		}
		for _, k := range books {
			// The hub counts a divided register, or another form, instead of using the signed report.
			if signed && layout.Form == k.months.Form() && c.land.Of(k.Station).Commune != "" {
				editions.add(k.Editions, k.months)
			}
		}
		if first, closed := reportedMonths(books); first != 0 {
			t.first, t.closed = min(cmp.Or(t.first, first), first), t.closed && closed
		}
	}
	t.closed = t.closed && t.first != 0
	return t, nil
}

func (v *provincesView) Totals(ctx context.Context, _ *borders.Map, today population.Date) (*indicator.Region, error) {
	region := new(indicator.Region)
	for _, part := range v.parts {
		var places []indicator.Place
		for _, p := range part.provinces {
			if p.head == nil {
				continue
			}
			place, err := p.totals.place(ctx, today)
			if err != nil {
				return nil, fmt.Errorf("province %s: %w", p.Code, err)
			}
			places = append(places, place)
		}
		region.Parts = append(region.Parts, joinPlaces(part.Code, part.Name, today, places))
	}
	region.Place = joinPlaces("", v.name, today, region.Parts)
	return region, nil
}

// joinPlaces is like indicator.Merge, but adds the series of the places instead of those of their books.
func joinPlaces(code, name string, today population.Date, places []indicator.Place) indicator.Place {
	p, series := indicator.Place{Code: code, Name: name, Today: today}, make([]indicator.Series, len(places))
	for i, o := range places {
		p.Books, series[i] = append(p.Books, o.Books...), o.Series
	}
	p.Series = indicator.SumSeries(series...)
	return p
}

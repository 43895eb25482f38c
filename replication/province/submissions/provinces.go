package submissions

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"tramxa/appliance/journal"
	"tramxa/appliance/lib/smallsort"
	"tramxa/appliance/population"
	"tramxa/appliance/reporting/coverage"
	"tramxa/appliance/reporting/indicator"
	"tramxa/appliance/reporting/report"
	"tramxa/replication/docstore"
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
		return a.provinces(coverage.Region, region, singly(provinces), a.Documents)
	}
	return a.provinces(coverage.Nation, "", singly(provinces), a.Documents)
}

// Regions returns the Source of the whole country. Its parts are the regions, which must not overlap.
func (a *Archive) Regions(name string, regions []Region) Source {
	return a.provinces(coverage.Regions, name, slices.Clone(regions), a.Documents)
}

// Hubs is like Nation for the whole country, but has only what the hubs send.
func (a *Archive) Hubs(provinces []Province) Source {
	return a.provinces(coverage.Nation, "", singly(provinces), nil)
}

// singly returns a region for each province.
func singly(provinces []Province) []Region {
	list := make([]Region, len(provinces))
	for i, p := range provinces {
		list[i] = Region{p.Code, p.Name, provinces[i : i+1]}
	}
	return list
}

func (a *Archive) provinces(level coverage.Level, name string, parts []Region, docs docstore.Store) Source {
	smallsort.Func(parts, func(a, b Region) int { return cmp.Compare(a.Code, b.Code) })
	return sourceFunc(func(ctx context.Context) (View, error) {
		v := &provincesView{kind: level, name: name, docs: newNationDocuments(docs)}
		for _, region := range parts {
			part := provinceGroup{Commune: borders.Commune{Unit: borders.Unit{Code: region.Code, Name: region.Name}, Stations: []journal.Station{}}}
			for _, p := range region.Provinces {
				r, err := a.readProvince(ctx, p, v.docs)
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
	docs  *nationDocuments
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

// unlisted returns how many communes of the province the given states omit. A hub calls the communes of its list
// complete, however few they are. A list that lacks up to a tenth counts as whole, because communes merge.
func (p *Province) unlisted(communes coverage.Counts) int {
	all := max(p.Communes, 1)
	if 10*communes.Total() >= 9*all {
		return 0
	}
	return all - communes.Total()
}

// count adds the states of a province's communes to c. Those that its hub does not list count as not joined.
func (c *CommuneCoverage) count(p *provinceReader, communes coverage.Counts) {
	communes.NotJoined += p.unlisted(communes)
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

// aggregate adds up the provinces' totals of the report that q selects, with a line for each chosen part.
func (v *provincesView) aggregate(ctx context.Context, q Query) (*Sum, error) {
	layout, err := v.layoutOf(q)
	land := v.land(q.Months.To.Last())
	if err := cmp.Or(err, checkCodes(land, q.Communes)); err != nil {
		return nil, err
	}
	sum := &Sum{Report: report.Missing(layout, q.Months)}
	states := v.newStates()
	var all []*report.Report
	var basis coverage.Basis
	var provisional, paperUnused []report.Commune
	for i, part := range v.parts {
		if !isChosen(q.Communes, part.Code) {
			continue
		}
		l := Line{Commune: part.Commune, Closed: true}
		received := false
		var reports []*report.Report
		for _, p := range part.provinces {
			t, err := p.totalOf(layout, q)
			if err := cmp.Or(err, ctx.Err()); err != nil {
				return nil, fmt.Errorf("province %s: %w", p.Code, err)
			}
			states[i].count(p, t.communes)
			l.editions = editionState{l.editions.due || t.editions.due, l.editions.unknown || t.editions.unknown}
			if v.kind != coverage.Regions {
				l.Edition = t.edition
			}
			if t.provisional {
				l.Provisional = true
				provisional = append(provisional, report.Commune{Code: p.Code, Name: p.Name})
			}
			if t.paperUnused && !p.coversProvince(t) {
				paperUnused = append(paperUnused, report.Commune{Code: p.Code, Name: p.Name})
			}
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
			if p.unlisted(t.communes) > 0 {
				markIncomplete(t.report)
			}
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
	sum.Cover.Provisional = provisional
	sum.Cover.PaperUnused = paperUnused
	sum.noteEditions()
	return sum, nil
}

// markIncomplete marks every row of r that has a value as incomplete.
func markIncomplete(r *report.Report) {
	for i := range r.Rows {
		row := &r.Rows[i]
		row.Incomplete = !row.Heading && !row.Blank
	}
}

// oneProvinceView is the View of one province at the nation. Its parts are communes, but an edition or the province's
// paper reports have none, so a sum of those has the province as its only line.
type oneProvinceView struct {
	communeView
	r *provinceReader
}

func (v oneProvinceView) aggregate(ctx context.Context, q Query) (*Sum, error) {
	if len(q.Communes) == 0 && q.Borders.IsZero() && (q.Editions || v.r.head == nil) {
		part := provinceGroup{borders.Commune{Unit: borders.Unit{Code: v.r.Code, Name: v.r.Name}, Stations: []journal.Station{}}, []*provinceReader{v.r}}
		whole := provincesView{kind: coverage.Nation, parts: []provinceGroup{part}, docs: v.r.docs}
		sum, err := whole.aggregate(ctx, q)
		if err != nil || sum.Lines[0].Edition > 0 || sum.Cover.States.PaperProvinces > 0 {
			return sum, err
		}
	}
	sum, err := v.communeView.aggregate(ctx, q)
	if err == nil && q.Editions && v.r.head != nil {
		sum.Cover.Provisional = []report.Commune{{Code: v.r.Code, Name: v.r.Name}}
	}
	return sum, err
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

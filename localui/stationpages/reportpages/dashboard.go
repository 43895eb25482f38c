package reportpages

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"sync"

	"tramxa/appliance/access"
	"tramxa/appliance/journal"
	"tramxa/appliance/population"
	"tramxa/appliance/population/territory"
	"tramxa/appliance/register"
	"tramxa/appliance/register/communepart"
	"tramxa/appliance/reporting/coverage"
	"tramxa/appliance/reporting/demography"
	"tramxa/appliance/reporting/facts"
	"tramxa/appliance/reporting/indicator"
	"tramxa/appliance/reporting/report"
	"tramxa/localui"
	"tramxa/localui/dashboard"
	"tramxa/localui/stationpages/pagekit"
)

// regionCache caches the dashboard's monthly sums until the book or the date changes.
type regionCache struct {
	mu     sync.Mutex
	at     journal.Seq
	region *indicator.Region
	firsts map[*indicator.Month]population.Period // the results of firstMonth, by a series' memory
}

func (s *Pages) dashboardRoutes() {
	var kept regionCache
	read := func(ctx context.Context, v *localui.Visit, _ population.Date, show func(dashboard.Data) error) error {
		today, points := s.Today(), s.points()
		return s.View(ctx, func(book *register.View) error {
			region, err := kept.of(book, s.Place, today)
			if err != nil {
				return err
			}
			concerns := func(string, report.Months) ([]dashboard.Concern, error) {
				return append(concernsOf(v.Localizer, region.Books[0].Span), s.dutyConcerns(v.Localizer, book)...), nil
			}
			registers := func(string) ([]demography.Book, error) {
				f, err := facts.Of(book)
				return []demography.Book{{Facts: f, Span: region.Books[0].Span}}, err
			}
			return show(dashboard.Data{Region: region, PartOfCommune: communepart.Read(book, 0).On(today), Registers: registers, Publisher: s.Place, Concerns: concerns, Remedies: remediesFor(v),
				Reports: func(m report.Months) (map[string]*report.Report, error) { return officialReports(book, m) },
				Points:  pointsByCode(book.Territory(), points), PartsIn: hamletsIn(book.Territory(), region), Coverage: func(m report.Months, _ string) (report.Cover, error) {
					return *report.CoverOf(book, &report.Report{From: m.From, To: m.To}, s.Place, today), nil
				}})
		})
	}
	mayPlace := func(v *localui.Visit) bool { return s.Documents != nil && pagekit.MayWrite(v.User) }
	for pattern, page := range dashboard.Pages(dashboard.Options{Site: s.Site, Hamlets: true, Read: read, PlacesPath: pagekit.PointsPath, CanEditPlaces: mayPlace}) {
		s.Handle(pattern, access.WholeBook, page)
	}
	if s.Documents != nil {
		s.Handle("GET "+pagekit.PointsPath, access.Write, s.pointsPage)
		s.Handle("POST "+pagekit.PointsPath, access.Write, s.pointsPost)
	}
}

// officialReports implements dashboard.Data.Reports. Hamlets have no official report.
func officialReports(book *register.View, m report.Months) (map[string]*report.Report, error) {
	r, err := report.Read(book, report.Options{From: m.From, To: m.To, Layout: m.TotalsForm()})
	if errors.Is(err, report.ErrLayout) { // older quarters and years have only the monthly form, as at the hub
		r, err = report.Read(book, report.Options{From: m.From, To: m.To, Layout: report.Form01DSX})
	}
	if errors.Is(err, report.ErrLayout) || errors.Is(err, report.ErrOptions) { // no form was in force
		return nil, nil
	}
	return map[string]*report.Report{"": r}, err
}

// of returns the monthly figures of the commune and its hamlets. They are cached until the book or the day changes.
func (k *regionCache) of(book *register.View, name string, today population.Date) (*indicator.Region, error) {
	k.mu.Lock()
	defer k.mu.Unlock()
	if k.region != nil && k.at == book.Applied() && k.region.Today == today {
		return k.region, nil
	}
	whole, hamlets, err := report.HamletSeries(book, population.PeriodOf(today))
	if err != nil {
		return nil, err
	}
	span, err := coverage.SpanOf(book, today)
	if err != nil {
		return nil, err
	}
	firsts := make(map[*indicator.Month]population.Period)
	const methods = true // the series say which couples are unlisted
	region := &indicator.Region{Place: indicator.NewPlace("", name, today, indicator.Book{Series: whole, Span: span, MethodsAtOpening: methods})}
	for _, h := range book.Territory().AllHamlets() {
		code := book.Territory().HamletKey(h)
		if series, ok := hamlets[code]; ok && code != "" {
			first, ok := k.firsts[&series.Months[0]]
			if !ok {
				first = firstMonth(series)
			}
			firsts[&series.Months[0]] = first
			part := indicator.Book{Series: series, Span: hamletSpan(book, code, series, first, span), MethodsAtOpening: methods}
			region.Parts = append(region.Parts, indicator.NewPlace(code, h.Name(territory.Now), today, part))
		}
	}
	if err := book.Err(); err != nil {
		return nil, err
	}
	k.at, k.region, k.firsts = book.Applied(), region, firsts
	return region, nil
}

// firstMonth returns the first month in which a hamlet had a twentieth of its largest population.
func firstMonth(s indicator.Series) population.Period {
	most := 0
	for i := range s.Months {
		most = max(most, s.Months[i].Total())
	}
	return s.First + population.Period(slices.IndexFunc(s.Months, func(m indicator.Month) bool { return m.Total()*20 >= most }))
}

// hamletSpan returns the book's span for a hamlet. That of a hamlet that was imported or formed later
// starts in first, its firstMonth.
func hamletSpan(book *register.View, code string, s indicator.Series, first population.Period, span coverage.Span) coverage.Span {
	if first <= span.First() {
		return span
	}
	var opened population.Date
	m := book.Territory()
	for _, a := range m.Areas(first.Last()) {
		if m.HamletKey(a.Hamlet) != code || s.At(first).Events[indicator.Registered] == 0 {
			continue
		}
		for _, h := range book.HouseholdsOf(a.ID) {
			if day := h.Opened.First(); population.PeriodOf(day) == first && (opened.IsZero() || day.Days() < opened.Days()) {
				opened = day
			}
		}
	}
	span.Opened = cmp.Or(opened, first.First())
	return span
}

// hamletsIn returns a function that lists the hamlets that exist in a period, for dashboard.Data.PartsIn.
func hamletsIn(m *territory.Map, region *indicator.Region) func(report.Months, string) ([]indicator.Place, string) {
	return func(months report.Months, asked string) (parts []indicator.Place, code string) {
		end := months.To.Last()
		list := m.Hamlets(end)
		for per := months.From; per < months.To; per++ {
			list = append(list, m.Hamlets(per.Last())...)
		}
		for _, h := range m.AllHamlets() { // its area may be dated later than its households
			if p, ok := region.Find(m.HamletKey(h)); ok && p.At(months.To).Total() > 0 {
				list = append(list, h)
			}
		}
		if h := m.FindHamlet(asked, territory.Now); h != nil && asked != "" {
			list, asked = append(list, h), m.HamletKey(h)
		}
		seen := make(map[*territory.Hamlet]bool)
		for _, h := range list {
			if seen[h] {
				continue
			}
			seen[h] = true
			if p, ok := region.Find(m.HamletKey(h)); ok {
				p.Name = h.Name(end)
				parts = append(parts, p)
			}
		}
		return parts, asked
	}
}

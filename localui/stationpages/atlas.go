package stationpages

import (
	"context"
	"slices"
	"sync"

	"tramxa/appliance/indicator"
	"tramxa/appliance/journal"
	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/appliance/report"
	"tramxa/localui"
	"tramxa/localui/atlas"
)

// keptSums are the monthly sums of the book until its next record.
type keptSums struct {
	mu     sync.Mutex
	at     journal.Seq
	region *indicator.Region
}

func (s *station) atlasRoutes() {
	var kept keptSums
	read := func(ctx context.Context, _ population.Date, show func(atlas.Land) error) error {
		today, points := s.today(), s.points()
		return s.view(ctx, func(book *register.View) error {
			region, err := kept.of(book, s.o.Place, today)
			if err != nil {
				return err
			}
			return show(atlas.Land{Region: region, Points: points, Cover: func(m report.Months, _ string) (report.Cover, error) {
				return *report.CoverOf(book, &report.Report{From: m.From, To: m.To}, s.o.Place), nil
			}})
		})
	}
	mayPlace := func(v *localui.Visit) bool { return s.o.Papers != nil && mayWrite(v.User) }
	for pattern, page := range atlas.Pages(atlas.Options{Site: s.Site, Hamlets: true, Read: read, PlacesAt: pointsAt, MayPlace: mayPlace}) {
		s.Handle(pattern, rolesAll, page)
	}
	if s.o.Papers != nil {
		s.Handle("GET "+pointsAt, rolesWrite, s.pointsPage)
		s.Handle("POST "+pointsAt, rolesWrite, s.pointsPost)
	}
}

func (k *keptSums) of(book *register.View, name string, today population.Date) (*indicator.Region, error) {
	k.mu.Lock()
	defer k.mu.Unlock()
	if k.region != nil && k.at == book.Applied() && k.region.Today == today {
		return k.region, nil
	}
	whole, hamlets, err := report.HamletSeries(book, population.PeriodOf(today))
	if err != nil {
		return nil, err
	}
	k.at, k.region = book.Applied(), &indicator.Region{Place: indicator.Place{Name: name, Today: today, Series: whole}}
	for _, hamlet := range hamletNames(book) {
		if series, ok := hamlets[hamlet]; ok {
			k.region.Parts = append(k.region.Parts, indicator.Place{Code: hamlet, Name: hamlet, Today: today, Series: series})
		}
	}
	return k.region, nil
}

// hamletNames lists the hamlets in the order of their areas.
func hamletNames(book *register.View) (names []string) {
	for _, a := range book.Areas() {
		if a.Hamlet != "" && !slices.Contains(names, a.Hamlet) {
			names = append(names, a.Hamlet)
		}
	}
	return names
}

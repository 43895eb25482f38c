// Package figures keeps the monthly sums of every commune and the outlines of the province's map.
//
// A book is counted once, for all its months, and again when its watermark has moved. Run does
// that ahead of the pages. The sums lie in a node's memory and not in the replicated state: what
// an indicator means can change with the program, without a new fold version. The package gives out no person.
package figures

import (
	"cmp"
	"context"
	"log/slog"
	"strings"
	"sync"
	"time"

	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/appliance/reporting/geo"
	"tramxa/appliance/reporting/indicator"
	"tramxa/appliance/reporting/report"
	"tramxa/replication/fsm"
	"tramxa/replication/hub"
	"tramxa/replication/province/borders"
	"tramxa/replication/province/submissions"
)

// Province returns the sums up to today of the province and of the communes that it has on a day.
// The result is shared: nobody may change it.
func Province(ctx context.Context, h *hub.Hub, today, day population.Date) (r *indicator.Region, err error) {
	err = h.View(func(v *fsm.View) error {
		land, err := borders.On(h, v, day)
		if err == nil {
			r, err = regionOf(ctx, h, v, land, today)
		}
		return err
	})
	return r, err
}

// Land is the province with what a page says beside its figures.
type Land struct {
	*indicator.Region
	Shapes []geo.Shape
	// Cover says how complete some months are, of a commune or of all ("").
	Cover func(m report.Months, code string) (report.Cover, error)
}

// Read calls fn with the province at one raft index, in the borders of a day; zero: today's.
func Read(ctx context.Context, h *hub.Hub, today, day population.Date, fn func(Land) error) error {
	return h.View(func(v *fsm.View) error {
		communes, err := borders.On(h, v, cmp.Or(day, today))
		if err != nil {
			return err
		}
		land := Land{Cover: func(m report.Months, code string) (report.Cover, error) {
			return submissions.Complete(h, v, communes, m, strings.Fields(code)...)
		}}
		if land.Region, err = regionOf(ctx, h, v, communes, today); err != nil {
			return err
		}
		if land.Shapes, err = outlinesOn(v, communes.Day); err != nil {
			return err
		}
		return fn(land)
	})
}

func regionOf(ctx context.Context, h *hub.Hub, v *fsm.View, land *borders.Map, today population.Date) (*indicator.Region, error) {
	books, err := hub.AllBooks(v)
	if err != nil {
		return nil, err
	}
	last, pieces := population.PeriodOf(today), make(map[string][]indicator.Series)
	var all []indicator.Series
	for _, b := range books {
		share := land.Of(b.Station)
		parts, err := seriesOf(h, v, b.StationRow, share, last)
		if err = cmp.Or(err, ctx.Err()); err != nil {
			return nil, err
		}
		for code, s := range parts {
			code, s = cmp.Or(code, share.Commune), s.Clip(b.From, cmp.Or(b.To, last))
			pieces[code], all = append(pieces[code], s), append(all, s)
		}
	}
	r := &indicator.Region{Place: indicator.Place{Name: land.Province.Name, Today: today, Series: indicator.Join(all...)}}
	for _, c := range land.Communes {
		r.Parts = append(r.Parts, indicator.Place{Code: c.Code, Name: c.Title(), Today: today, Series: indicator.Join(pieces[c.Code]...)})
	}
	return r, nil
}

// counting lets one book be counted at a time. Who wants the same book then finds it done.
var counting sync.Mutex

// seriesOf counts a book by commune. A book that is not divided is the part "" in any borders.
func seriesOf(h *hub.Hub, v *fsm.View, s fsm.StationRow, share borders.Share, last population.Period) (map[string]indicator.Series, error) {
	type key struct {
		last    population.Period
		borders string
	}
	k, division := key{last: last}, report.Division{}
	if share.Commune == "" {
		k.borders, division = share.Stamp, report.Division{Household: share.Household, Main: share.Main}
	}
	counting.Lock()
	defer counting.Unlock()
	return hub.Keep(h, v, s, k, func(book *register.View) (map[string]indicator.Series, error) {
		return report.Series(book, last, division)
	})
}

// Run counts ahead until ctx ends. It rests longer after much work, so that loading books comes first.
// A page counts the books that changed since.
func Run(ctx context.Context, h *hub.Hub, today func() population.Date, log *slog.Logger) {
	const every = 5 * time.Second
	for rest := every; ; {
		select {
		case <-ctx.Done():
			return
		case <-time.After(rest):
		}
		began := time.Now()
		if _, err := Province(ctx, h, today(), today()); err != nil && ctx.Err() == nil {
			log.Debug("figures are not counted ahead", "error", err)
		}
		rest = min(max(every, 9*time.Since(began)), 2*time.Minute)
	}
}

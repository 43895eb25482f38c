// Package querysource provides the hub's registers to package query.
//
// It selects books as reports do: a replaced station counts only in its own months, and each household
// belongs to its commune within the borders at the end of the period.
package querysource

import (
	"cmp"
	"context"
	"fmt"

	"tramxa/appliance/population"
	"tramxa/appliance/reporting/facts"
	"tramxa/appliance/reporting/query"
	"tramxa/appliance/reporting/report"
	"tramxa/replication/fsm"
	"tramxa/replication/hub"
	"tramxa/replication/province/borders"
	"tramxa/replication/province/submissions"
)

// New returns the Source for the whole province. Each question reads all registers at one raft index.
func New(h *hub.Hub, today population.Date) query.Source {
	return query.Source{Today: today, Load: func(ctx context.Context, from, to population.Period) (r *query.Region, err error) {
		err = h.View(func(v *fsm.View) error {
			r, err = load(ctx, h, v, report.Months{From: from, To: to}, today)
			return err
		})
		return r, err
	}}
}

// load returns the province's communes and registers for a query about the months m, within the borders at their end.
func load(ctx context.Context, h *hub.Hub, v *fsm.View, m report.Months, today population.Date) (*query.Region, error) {
	land, err := borders.MapOn(h, v, m.To.Last())
	if err != nil {
		return nil, err
	}
	cover, err1 := submissions.Coverage(submissions.HubView(h, v), land, m)
	books, err2 := submissions.CountedBooks(v)
	current, err3 := borders.MapOn(h, v, today)
	if err := cmp.Or(err1, err2, err3); err != nil {
		return nil, err
	}
	r := &query.Region{AtHub: true, Province: land.Province.Name}
	if land.Stamp != current.Stamp {
		r.OldBorders = land.Day
	}
	for _, c := range land.Communes {
		r.Communes = append(r.Communes, query.Commune{Code: c.Code, Name: c.Title(), Kind: c.Kind, State: cover.ByCommune[c.Code]})
	}
	for _, b := range books {
		if _, _, ok := b.Clip(m.From, m.To); !ok {
			continue
		}
		share := land.Of(b.Station)
		book := query.Book{Station: uint32(b.Station), From: b.From, To: b.To, Communes: share.Communes, CommuneOf: share.At}
		var err1, err2 error
		reg := v.Register(b.Station)
		book.Span, err1 = submissions.SpanOf(h, v, b.Book, today)
		if book.Facts, err2 = facts.Of(reg); err2 == nil {
			book.Territory = book.Facts.Places(reg).Territory
		}
		if err := cmp.Or(ctx.Err(), err1, err2, reg.Err()); err != nil {
			return nil, fmt.Errorf("station %d: %w", b.Station, err)
		}
		if len(book.Communes) > 0 {
			r.Books = append(r.Books, book)
		}
	}
	return r, nil
}

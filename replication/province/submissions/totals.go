package submissions

import (
	"cmp"
	"context"
	"maps"
	"slices"

	"tramxa/appliance/population"
	"tramxa/appliance/reporting/indicator"
	"tramxa/replication/province/borders"
)

// Totals returns the monthly figures of the province, and of each commune on the map land.
func (v communeView) Totals(ctx context.Context, land *borders.Map, today population.Date) (*indicator.Region, error) {
	stations, err := v.stations(today)
	if err != nil {
		return nil, err
	}
	last := population.PeriodOf(today)
	pieces := make(map[string][]indicator.Book) // each commune's shares of the books
	var all []indicator.Book
	for i := range stations {
		b := &stations[i]
		if !b.CountsBy(last) {
			continue
		}
		share := land.Of(b.Station)
		parts, methods, err := v.series(b, share, last)
		if err := cmp.Or(err, ctx.Err()); err != nil {
			return nil, err
		}
		book := indicator.Book{Span: b.Span, MethodsAtOpening: methods, Successor: b.From != 0 && !b.Postponed}
		var list []indicator.Series
		for _, code := range slices.Sorted(maps.Keys(parts)) {
			book.Series = parts[code].Clip(b.From, cmp.Or(b.To, last))
			code = cmp.Or(code, share.Commune)
			pieces[code] = append(pieces[code], book)
			list = append(list, book.Series)
		}
		book.Series = indicator.SumSeries(list...)
		if len(book.Months) > 0 {
			all = append(all, book)
		}
	}
	r := &indicator.Region{Place: indicator.NewPlace("", land.Province.Name, today, all...)}
	for _, c := range land.Communes {
		r.Parts = append(r.Parts, indicator.NewPlace(c.Code, c.Title(), today, pieces[c.Code]...))
	}
	return r, nil
}

package figures

import (
	"cmp"
	"slices"

	"tramxa/appliance/population"
	"tramxa/appliance/reporting/demography"
	"tramxa/appliance/reporting/facts"
	"tramxa/replication/fsm"
	"tramxa/replication/hub"
	"tramxa/replication/province/borders"
	"tramxa/replication/province/submissions"
)

// booksOf returns the books of a commune, or of the province if code is "".
func booksOf(h *hub.Hub, v *fsm.View, land *borders.Map, today population.Date, code string) (list []demography.Book, err error) {
	books, err := submissions.CountedBooks(v)
	if err != nil {
		return nil, err
	}
	for _, b := range books {
		share := land.Of(b.Station)
		if !b.CountsBy(population.PeriodOf(today)) || code != "" && !slices.Contains(share.Communes, code) {
			continue
		}
		f, err1 := facts.Of(v.Register(b.Station))
		span, err2 := submissions.SpanOf(h, v, b.Book, today)
		if err := cmp.Or(err1, err2); err != nil {
			return nil, err
		}
		book := demography.Book{Facts: f, Span: span, Until: b.To}
		if code != "" && share.Commune == "" {
			book.Contains = func(household, area population.ID) bool { return share.At(household, area) == code }
		}
		list = append(list, book)
	}
	return list, nil
}

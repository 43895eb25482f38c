package submissions

import (
	"cmp"
	"slices"

	"tramxa/appliance/population"
	"tramxa/appliance/reporting/report"
	"tramxa/appliance/reporting/summary"
	"tramxa/replication/docstore"
	"tramxa/replication/fsm"
	"tramxa/replication/hub"
	"tramxa/replication/province/borders"
	"tramxa/replication/province/paper"
)

// A CountedBook is a book with the months in which the province's figures include it. They may be none.
type CountedBook struct {
	hub.Book
	Postponed bool                          // the province has set From; see paper.BookStart
	Start     docstore.Doc[paper.BookStart] // the decision that applies to it, if any
}

// CountedBooks is like hub.AllBooks, but a book counts only from the month that the province has decided.
func CountedBooks(v *fsm.View) ([]CountedBook, error) {
	books, err1 := hub.AllBooks(v)
	starts, err2 := paper.BookStarts.List(v, docstore.Range{})
	list := make([]CountedBook, len(books))
	for i, b := range books {
		k := &list[i]
		k.Book = b
		for _, d := range starts {
			if slices.Contains(d.Value.Stations, b.Station) || d.Key == b.Unit && !k.Start.Found() {
				k.Start = d
			}
		}
		if from := k.Start.Value.From; from > b.From {
			k.From, k.Postponed = from, true
		}
	}
	return list, cmp.Or(err1, err2)
}

// CountsBy reports whether the book counts in any month up to p.
func (b CountedBook) CountsBy(p population.Period) bool {
	_, _, ok := b.Clip(0, p)
	return ok
}

// WithAllBooks returns a View like v in which books count whatever the province has decided, so that the book of
// a pilot can be compared with its paper. It returns v unless that reads a hub.
func WithAllBooks(v View) View {
	h, state := HubOf(v)
	if h == nil {
		return v
	}
	return communeView{&hubReader{h: h, v: state, allBooks: true}}
}

// countedBooks returns the books with the months that apply to r.
func (r *hubReader) countedBooks() ([]CountedBook, error) {
	if !r.allBooks {
		return CountedBooks(r.v)
	}
	books, err := hub.AllBooks(r.v)
	list := make([]CountedBook, len(books))
	for i, b := range books {
		list[i].Book = b
	}
	return list, err
}

// postponedCommunes returns the codes of the communes in land that have a postponed book.
func postponedCommunes(land *borders.Map, stations []summary.Station) map[string]bool {
	codes := make(map[string]bool)
	for i := range stations {
		for _, code := range land.Of(stations[i].Station).Communes {
			codes[code] = codes[code] || stations[i].Postponed
		}
	}
	return codes
}

// lacksFirstMonths reports whether k is postponed until after the first requested month. Unlike a successor, it has
// no other book that supplies the months before.
func (k source) lacksFirstMonths() bool { return k.follows && k.station.Postponed }

// withoutFirstMonths returns a copy of the report of a postponed book whose events are marked as incomplete.
func (c *aggregator) withoutFirstMonths(r *report.Report) *report.Report {
	marked, stocks := *r, c.layout.Stocks()
	marked.Rows = slices.Clone(r.Rows)
	for i := range marked.Rows {
		if row := &marked.Rows[i]; !row.Heading && !row.Blank && (!stocks[i] || row.Formula == "start") {
			row.Incomplete = true
		}
	}
	return &marked
}

package paper

import (
	"time"

	"tramxa/appliance/journal"
	"tramxa/appliance/population"
	"tramxa/replication/docstore"
)

// A BookStart is the province's decision from which month a commune's books count. Until then only its paper does.
type BookStart struct {
	From population.Period `json:"from,omitempty"` // 0 for every month, or NotYet

	// Stations held the commune's books at the time of the decision, which still applies to them after a merger.
	// It also applies to the stations that are registered for the commune later.
	Stations []journal.Station `json:"stations,omitempty"`

	// Accepted lists the gaps between books and forms that were known at the time of the decision.
	Accepted []Gap `json:"accepted,omitempty"`

	By string    `json:"by"`
	At time.Time `json:"at"`
}

// NotYet is the BookStart.From of a pilot without an end. It is an ordinary month, so that a nation of an earlier
// release and the SQL tables need no special case.
var NotYet = population.MonthPeriod(2099, 12)

// BookStarts holds the decisions by the commune's code at that time. At most one lists a station.
const BookStarts docstore.Collection[BookStart] = "book-start"

// A Gap holds a commune's population according to its books and to a form.
type Gap struct {
	Book  int `json:"book"`
	Paper int `json:"paper"`
}

// IsWide reports whether one population exceeds the other by a tenth or more.
func (g Gap) IsWide() bool {
	return g.Book != g.Paper && 10*float64(max(g.Book, g.Paper)) >= 11*float64(min(g.Book, g.Paper))
}

// Covers reports whether accepting g also accepts o: o has the same direction, and is less than a tenth wider.
func (g Gap) Covers(o Gap) bool {
	ratio := func(g Gap) float64 { return float64(max(g.Book, g.Paper)) / float64(max(1, min(g.Book, g.Paper))) }
	return (g.Book < g.Paper) == (o.Book < o.Paper) && ratio(o) < 1.1*ratio(g)
}

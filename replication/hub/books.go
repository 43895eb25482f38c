package hub

import (
	"tramxa/appliance/journal"
	"tramxa/appliance/population"
	"tramxa/replication/docstore"
	"tramxa/replication/fsm"
)

// Succession records that a new station replaces an old one. The new register starts with an
// import, so earlier months are counted from the old register.
type Succession struct {
	Old journal.Station `json:"old"`
	New journal.Station `json:"new"`
	// From is the first month of the new station. While it is 0, the new station is still
	// importing and is not counted.
	From population.Period `json:"from,omitzero"`
}

// Successions is the collection that records which stations replace which. It has one document, so that
// a change can be checked against the others atomically.
const Successions docstore.Collection[[]Succession] = "successions"

// SuccessionsKey is the key of the only document in Successions.
const SuccessionsKey = "all"

// Book is a station with the range of months for which its register is included in the
// province's figures. A zero From or To is an open end.
type Book struct {
	fsm.StationRow
	From, To population.Period
}

// IncludedIn reports whether the book is included in the figures for month.
func (b Book) IncludedIn(month population.Period) bool {
	return b.From <= month && (b.To == 0 || month <= b.To)
}

// Clip returns the part of a range of months for which the book is included.
func (b Book) Clip(from, to population.Period) (first, last population.Period, ok bool) {
	first, last = max(from, b.From), to
	if b.To != 0 {
		last = min(to, b.To)
	}
	return first, last, first <= last
}

// AllBooks returns the books that are or were included in the province's figures, ordered by station.
func AllBooks(v *fsm.View) (list []Book, err error) {
	doc, err := Successions.Get(v, SuccessionsKey)
	if err != nil {
		return nil, err
	}
	err = v.Stations(func(row fsm.StationRow) error {
		b := Book{StationRow: row}
		for _, s := range doc.Value {
			switch {
			case s.New == row.Station && s.From == 0:
				return nil
			case s.New == row.Station:
				b.From = s.From
			case s.Old == row.Station && s.From != 0:
				b.To = s.From.Prev()
			}
		}
		list = append(list, b)
		return nil
	})
	return list, err
}

// Books returns the stations whose registers are currently included in the province's figures,
// ordered by number. That includes stations that have sent nothing yet.
func Books(v *fsm.View) ([]fsm.StationRow, error) {
	return books(v, func(b Book) bool { return b.To == 0 })
}

// BooksIn returns the stations whose registers are included in the figures for month.
func BooksIn(v *fsm.View, month population.Period) ([]fsm.StationRow, error) {
	return books(v, func(b Book) bool { return b.IncludedIn(month) })
}

func books(v *fsm.View, counts func(Book) bool) (list []fsm.StationRow, err error) {
	all, err := AllBooks(v)
	for _, b := range all {
		if counts(b) {
			list = append(list, b.StationRow)
		}
	}
	return list, err
}

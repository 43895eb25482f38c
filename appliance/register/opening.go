package register

import (
	"encoding/binary"

	"tramxa/appliance/population"
)

// Opening is the day that the book's first registration describes. The book has no data for
// the time before it. The zero Opening is that of an empty book.
type Opening struct {
	Date   population.Date   // exact
	Period population.Period // the month of Date; nothing counts earlier
	Moving bool              // a correction was interrupted: some entries still count in their old months
}

// Precedes reports whether d is certainly before the opening day.
func (o Opening) Precedes(d population.Date) bool {
	return o.Period != 0 && d.Year != 0 && d.Last().Days() < o.Date.Days()
}

// Opening returns the register's opening date: that of the last correction, or else that of the
// first entry that counts. A correction lapses when all entries before it are annulled, as when
// an import is undone.
func (v *View) Opening() Opening {
	var period population.Period
	var seq uint64
	v.setErr(v.book.scan(v.book.of(tabCounted, 0), false, func(r row) (bool, error) {
		if len(r.key) != 15 {
			return false, ErrRow
		}
		period, seq = population.Period(binary.BigEndian.Uint16(r.key[5:])), binary.BigEndian.Uint64(r.key[7:])
		return false, nil
	}))
	if period == 0 {
		return Opening{}
	}
	if live := v.Live(population.Ref{Type: population.TypeOpening, ID: population.OpeningDate}); len(live) > 0 {
		last := live[len(live)-1]
		if e, ok := last.Entry.(population.BookOpened); ok && e.Date.Exact() && (seq < last.Seq || !e.Done) {
			return Opening{e.Date, population.PeriodOf(e.Date), !e.Done}
		}
	}
	if e, _ := v.Entry(seq); e != nil && population.PeriodOf(e.When()) == period {
		return Opening{Date: e.When().First(), Period: period}
	}
	return Opening{Date: period.First(), Period: period}
}

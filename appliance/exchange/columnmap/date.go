package columnmap

import (
	"errors"

	"tramxa/appliance/lib/tablereader"
	"tramxa/appliance/population"
	"tramxa/appliance/population/cellvalue"
)

// dateFormat is the format of a sheet's dates.
type dateFormat struct{ cellvalue.DateFormat }

// read parses a date. why is set if the cell is filled but invalid.
func (f dateFormat) read(c tablereader.Cell, today population.Date) (d population.Date, twoDigits bool, why Reason) {
	d, twoDigits, err := f.Parse(c, today)
	switch {
	case errors.Is(err, cellvalue.ErrDateHidden):
		why = DateHidden
	case err != nil:
		why = BadDate
	}
	return d, twoDigits, why
}

func yearOf(c tablereader.Cell) int { return cellvalue.Year(c.Text) }

func isFullDate(c tablereader.Cell) bool { return cellvalue.IsFullDate(c.Text) }

package synthetic

import (
	"errors"

	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/appliance/reporting/report"
)

// SignReport computes and signs the report of month a.Sign and returns its entries. book must reflect
// all earlier commands. There are no entries for a month before the oldest report layout.
func (a Command) SignReport(book *register.View) ([]population.Entry, error) {
	r, err := report.Compute(book, report.Options{From: a.Sign})
	if errors.Is(err, report.ErrLayout) {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	e := report.Sign(r)
	e.Issue, e.Date = 1, a.Day
	e.Signers = []population.Signer{{As: 1, Name: book.User(2).Name, User: 2}, {As: 2, Name: book.User(1).Name}}
	return []population.Entry{e}, book.Err()
}

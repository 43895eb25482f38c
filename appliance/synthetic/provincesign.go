package synthetic

import (
	"errors"

	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/appliance/reporting/report"
)

// Signed returns the entries for a command that signs a report. book must reflect all earlier
// commands. It returns no entries for a month before the oldest layout.
func (a Command) Signed(book *register.View) ([]population.Entry, error) {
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

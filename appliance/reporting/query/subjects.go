package query

import (
	"context"

	"tramxa/appliance/population"
	"tramxa/appliance/register"
)

// SubjectIDs returns the persons or households of a register that an encoded question counts, if day is today.
// For a question about events, it returns their persons, each once per event.
func SubjectIDs(ctx context.Context, v *register.View, question string, day population.Date) (ids []population.ID, households bool, err error) {
	q, err := ParseQuery(question)
	if err != nil {
		return nil, false, err
	}
	q.Rows, q.Column = nil, ""
	s, err := Select(ctx, StationSource(v, day, "", ""), q, Cell{})
	if err != nil {
		return nil, false, err
	}
	ids = make([]population.ID, s.Len())
	for i := range ids {
		item := s.At(i)
		if ids[i] = item.Person; q.Subject == Households {
			ids[i] = item.Household
		}
	}
	return ids, q.Subject == Households, nil
}

package handover

import (
	"cmp"

	"tramxa/appliance/population"
	"tramxa/appliance/register/timeline"
)

// Resume returns the entries that make the book agree with the method that a person uses on arrival, 0 for none.
// The book may still have a method of a person who returns. Reports count none of these entries.
func Resume(book timeline.Book, person population.ID, method population.Code, since, arrival population.Date) (list []population.Entry) {
	t := timeline.Of(book, person)
	if since = cmp.Or(since, arrival); len(t.Spells) > 0 || t.Unended() != nil {
		since = arrival // after everything that this book knows
	}
	switch was := t.Unstopped(); {
	case was == nil:
	case was.Method == method && method != timeline.Vasectomy:
		return nil
	case was.Method != timeline.Vasectomy: // a stop would reverse it for the man
		list = append(list, population.ContraceptionStopped{Person: person, Date: arrival, Method: was.Method})
	}
	if method != 0 {
		list = append(list, population.ContraceptionStarted{Person: person, Date: since, Method: method, How: timeline.HowInUse})
	}
	return list
}

// ResumeBrought is Resume for a person with the id of another commune, which the entries name.
// known is the person's id in this book, as match.Identify returns it.
func ResumeBrought(book timeline.Book, brought, known population.ID, method population.Code, since, arrival population.Date) (list []population.Entry) {
	if known == 0 {
		if method != 0 {
			list = append(list, population.ContraceptionStarted{Person: brought, Date: cmp.Or(since, arrival), Method: method, How: timeline.HowInUse})
		}
		return list
	}
	for _, e := range Resume(book, known, method, since, arrival) {
		list = append(list, population.Rename(e, func(id population.ID) population.ID {
			if id == known {
				return brought
			}
			return id
		}))
	}
	return list
}

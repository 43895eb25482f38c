package report

import (
	"tramxa/appliance/population"
	"tramxa/appliance/register"
)

// EventCounts holds the births, deaths, arrivals and departures of a month, in that order.
type EventCounts [4]int

// EventName returns the name, such as "births", of element i of an EventCounts.
func EventName(i int) string { return (termBirths + term(i)).info().name }

// MonthlyEventCounts returns the births, deaths, arrivals and departures of every month of a register.
func MonthlyEventCounts(v *register.View) (map[population.Period]EventCounts, error) {
	all := make(map[population.Period]EventCounts)
	histories, err := newHistoryReader(v, nil, 0)
	if err != nil {
		return nil, err
	}
	var history []transition
	err = v.PersonSummaries(func(p *population.Person) bool {
		history = histories.history(history, p)
		for _, st := range history {
			if what, ok := st.crossing(); ok && what <= termDepartures {
				t := all[st.per]
				t[what-termBirths]++
				all[st.per] = t
			}
		}
		return true
	})
	return all, err
}

// crossing returns the line of the population balance that counts s. ok is false for an internal move.
func (s transition) crossing() (what term, ok bool) {
	if s.to.present {
		return termIn(s.cause), !s.from.present
	}
	return termOutOf(s.cause), s.from.present
}

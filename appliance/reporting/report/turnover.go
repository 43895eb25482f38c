package report

import (
	"tramxa/appliance/population"
	"tramxa/appliance/register"
)

// Turnover holds the births, deaths, arrivals and departures of a month, in that order.
type Turnover [4]int

// TurnoverTerm returns the name of the balance term for index i of a Turnover.
func TurnoverTerm(i int) string { return (termBirths + term(i)).info().name }

// Turnovers returns the Turnover of every month of a register, counted in one pass.
func Turnovers(v *register.View) (map[population.Period]Turnover, error) {
	all := make(map[population.Period]Turnover)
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

// crossing returns the balance term of a transition into or out of the population. ok is false
// for an internal move.
func (s transition) crossing() (what term, ok bool) {
	if s.to.present {
		return termIn(s.cause), !s.from.present
	}
	return termOutOf(s.cause), s.from.present
}

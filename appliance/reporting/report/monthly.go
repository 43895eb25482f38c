package report

import (
	"tramxa/appliance/population"
	"tramxa/appliance/register"
)

// Turnover is the births, deaths, arrivals and departures of a month, in this order.
type Turnover [4]int

// TurnoverTerm names a number of a Turnover as the balance does.
func TurnoverTerm(i int) string { return (termBirths + term(i)).about().name }

// Turnovers counts all months of a book in one pass.
func Turnovers(v *register.View) (map[population.Period]Turnover, error) {
	all := make(map[population.Period]Turnover)
	lives, err := newLifeReader(v, nil, 0)
	if err != nil {
		return nil, err
	}
	var life []step
	err = v.Lives(func(p *population.Person) bool {
		life = lives.life(life, p)
		for _, st := range life {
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

// crossing is the term of a step into the book or out of it; ok is false for a move inside.
func (s step) crossing() (what term, ok bool) {
	if s.to.present {
		return termIn(s.cause), !s.from.present
	}
	return termOutOf(s.cause), s.from.present
}

package report

import (
	"slices"

	"tramxa/appliance/population"
	"tramxa/appliance/register"
)

// Counter gives exports the months in which reports count stays and events.
type Counted struct {
	lives   *lifeReader
	opening register.Opening
}

// NewCounter returns a Counter that reads from v.
func NewCounted(v *register.View) (*Counted, error) {
	lives, err := newLifeReader(v, nil, 0)
	return &Counted{lives, v.Opening()}, err
}

// Stays returns the stays of p as a usual resident, with the months in which they count.
func (c *Counted) Stays(p *population.Person) (list []population.Stay) {
	life := c.lives.life(nil, p)
	for _, s := range life {
		if s.from == s.to && s.cause != population.CauseMoved { // no effect on reports
			continue
		}
		var date population.Date
		home := householdAt(p, s.per)
		if i := slices.IndexFunc(p.Stays, func(x population.Stay) bool { return x.FromSeq == s.seq }); i >= 0 {
			date, home = p.Stays[i].From, p.Stays[i].Household
		} else if e, _ := c.lives.v.Entry(s.seq); e != nil {
			date = e.When()
		}
		if s.from.present {
			last := &list[len(list)-1]
			last.Out, last.To, last.ToPer, last.ToSeq = s.cause, date, s.per, s.seq
		}
		if s.to.present {
			list = append(list, population.Stay{Household: home, In: s.cause, From: date, FromPer: s.per, FromSeq: s.seq})
		}
	}
	return list
}

// Month returns the month whose report counts entry l for person id. It returns 0 if no report
// does, for example for a visitor, or for a marriage or divorce before the register opened.
func (c *Counted) Month(l population.Located, id population.ID) population.Period {
	p := c.lives.v.Person(id)
	if p == nil {
		return 0
	}
	life := c.lives.life(nil, p)
	if k := l.Entry.Kind(); k == population.KindMarriage || k == population.KindDivorce {
		if per := population.PeriodIn(l.Entry); locate(life, place{per, l.Seq}).present && !c.opening.Precedes(l.Entry.When()) {
			return per
		}
		return 0
	}
	for _, s := range life {
		if what, crosses := s.crossing(); s.seq == l.Seq && crosses && what <= termDepartures {
			return s.per
		}
	}
	return 0
}

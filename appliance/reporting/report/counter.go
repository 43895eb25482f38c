package report

import (
	"slices"

	"tramxa/appliance/population"
	"tramxa/appliance/register"
)

// A Counter tells data exports in which month the reports count an event or a period of residence.
type Counter struct {
	histories *historyReader
	opening   register.Opening
}

// NewCounter returns a Counter that reads from v.
func NewCounter(v *register.View) (*Counter, error) {
	histories, err := newHistoryReader(v, nil, 0)
	return &Counter{histories, v.Opening()}, err
}

// Stays returns the periods in which p was a usual resident, with the months in which reports count them.
func (c *Counter) Stays(p *population.Person) (list []population.Stay) {
	history := c.histories.history(nil, p)
	for _, s := range history {
		if s.from == s.to && s.cause != population.CauseMoved { // no effect on reports
			continue
		}
		var date population.Date
		home := householdAt(p, s.per)
		if i := slices.IndexFunc(p.Stays, func(x population.Stay) bool { return x.FromSeq == s.seq }); i >= 0 {
			date, home = p.Stays[i].From, p.Stays[i].Household
		} else if e, _ := c.histories.v.Entry(s.seq); e != nil {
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
func (c *Counter) Month(l population.LiveEntry, id population.ID) population.Period {
	p := c.histories.v.Person(id)
	if p == nil {
		return 0
	}
	history := c.histories.history(nil, p)
	if k := l.Entry.Kind(); k == population.KindMarriage || k == population.KindDivorce {
		if per := population.EffectivePeriod(l.Entry); locate(history, position{per, l.Seq}).present && !c.opening.IsAfter(l.Entry.When()) {
			return per
		}
		return 0
	}
	for _, s := range history {
		if what, crosses := s.crossing(); s.seq == l.Seq && crosses && what <= termDepartures {
			return s.per
		}
	}
	return 0
}

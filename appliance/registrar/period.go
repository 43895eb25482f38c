package registrar

import (
	"tramxa/appliance/population"
	"tramxa/appliance/register"
)

// PeriodOf returns the month in whose report e counts: the month of the event, or the first open month
// if that is later. An event dated only by year counts in December or, if earlier, the current month;
// an undated one in the current month. The result is 0 for administrative entries (population.Office).
func PeriodOf(v *register.View, e population.Entry, today population.Date) population.Period {
	if population.GroupOf(e) == population.Office {
		return 0
	}
	now := population.PeriodOf(today)
	p := now
	if w := e.When(); !w.IsZero() {
		if p = population.PeriodOf(w.Last()); w.Month == 0 && p > now {
			p = now
		}
	}
	return max(p, FirstOpenPeriod(v))
}

// FirstOpenPeriod returns the earliest period that is neither closed nor before the register's opening date.
func FirstOpenPeriod(v *register.View) population.Period {
	first := v.Opening().Period
	if last := v.LastClosed(); last != 0 {
		return max(first, last.Next())
	}
	return first
}

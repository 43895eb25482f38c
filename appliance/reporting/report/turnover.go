package report

import (
	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/appliance/reporting/facts"
)

// EventCounts holds the births, deaths, arrivals and departures of a month, in that order.
type EventCounts [4]int

// EventName returns the name, such as "births", of element i of an EventCounts.
func EventName(i int) string { return (termBirths + term(i)).info().name }

// MonthlyEventCounts returns the births, deaths, arrivals and departures of every month of a register.
func MonthlyEventCounts(v *register.View) (map[population.Period]EventCounts, error) {
	f, err := facts.Of(v)
	if err != nil {
		return nil, err
	}
	all := make(map[population.Period]EventCounts)
	for e := range f.Events.All() {
		if e.Kind < facts.Moved && termsByKind[e.Kind] <= termDepartures {
			counts := all[e.Period]
			counts[termsByKind[e.Kind]-termBirths]++
			all[e.Period] = counts
		}
	}
	return all, nil
}

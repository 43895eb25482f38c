// Package completeness counts the signs of a register's quality that need no sample: missing values,
// late events, and the share of events that it has, estimated from other offices' lists.
package completeness

import (
	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/appliance/reporting/facts"
)

// A Share is a count out of a total. It is unknown if the total is 0.
type Share struct {
	Count int `json:"count"`
	Of    int `json:"of"`
}

// Percent returns the share as a percentage, and false if it is unknown.
func (s Share) Percent() (float64, bool) {
	return 100 * float64(s.Count) / float64(max(s.Of, 1)), s.Of > 0
}

// tally counts one case if applies is set, and reports whether the case is a hit.
func (s *Share) tally(applies, hit bool) bool {
	if applies {
		s.Of++
	}
	if applies && hit {
		s.Count++
	}
	return applies && hit
}

// Counts holds the residents who lack a value, and the events that were recorded late.
type Counts struct {
	Any       Share `json:"missing_any"` // residents who lack at least one of the next five
	Number    Share `json:"missing_personal_number"`
	Born      Share `json:"missing_birth_date"` // day, month or year
	Ethnicity Share `json:"missing_ethnicity"`
	Education Share `json:"missing_education"` // from age 6
	Marital   Share `json:"missing_marital"`   // from age 15

	// Late counts the births, deaths, moves between communes, marriages and divorces that were
	// recorded after their month had been closed.
	Late Share `json:"late_events"`
}

// Add adds the counts of another register or commune.
func (c *Counts) Add(o Counts) {
	more := o.shares()
	for i, s := range c.shares() {
		s.Count, s.Of = s.Count+more[i].Count, s.Of+more[i].Of
	}
}

// A Sign names one of the shares of Counts.
type Sign int

// The signs, in the order of the fields of Counts.
const (
	MissingAny Sign = iota
	MissingNumber
	MissingBorn
	MissingEthnicity
	MissingEducation
	MissingMarital
	Late
)

// Share returns the share of a sign.
func (c *Counts) Share(s Sign) Share { return *c.shares()[s] }

func (c *Counts) shares() []*Share {
	return []*Share{&c.Any, &c.Number, &c.Born, &c.Ethnicity, &c.Education, &c.Marital, &c.Late}
}

// Months returns the twelve months that end with today's.
func Months(today population.Date) (from, to population.Period) {
	to = population.PeriodOf(today)
	return to - 11, to
}

// Count counts the missing values at the end of month to, and the late events in the months from
// through to. If in is not nil, it counts only the households for which in returns true.
func Count(book *register.View, from, to population.Period, in func(household, area population.ID) bool) (c Counts, err error) {
	f, err := facts.Of(book)
	if err != nil {
		return c, err
	}
	c.count(f, from, to, book.LastClosed(), in, func(uint32, uint16, *facts.Event) {})
	return c, book.Err()
}

// A Case is a resident who lacks a value, or a late event of a person.
type Case struct {
	Person, Area population.ID
	Event        *facts.Event // nil unless the sign is Late; the caller must not modify it
}

// Cases returns what Count counts for a sign in the whole register.
func Cases(book *register.View, from, to population.Period, sign Sign) (cases []Case, err error) {
	f, err := facts.Of(book)
	if err != nil {
		return nil, err
	}
	var c Counts
	share := c.shares()[sign]
	c.count(f, from, to, book.LastClosed(), nil, func(person uint32, area uint16, e *facts.Event) {
		if share.Count > len(cases) {
			cases = append(cases, Case{f.Persons[person], f.Areas[area], e})
		}
	})
	return cases, book.Err()
}

// count adds the residents and events of f to c, and calls added after each. closed is the last closed month.
func (c *Counts) count(f *facts.Facts, from, to, closed population.Period, in func(household, area population.ID) bool,
	added func(person uint32, area uint16, e *facts.Event)) {
	for run := range f.Residents.At(to) {
		for i := range run {
			if s := &run[i]; in == nil || in(f.Households[s.Household], f.Areas[s.Area]) {
				c.addPerson(&s.Traits, facts.Age(s.Born, to))
				added(s.Person, s.Area, nil)
			}
		}
	}
	if closed == 0 { // no event can be late, so the share is unknown
		return
	}
	for e := range f.During(from, min(to, closed.Next())).All() {
		if !isVital(e) || e.Date.Month == 0 { // without a month, an event is neither late nor on time
			continue
		}
		if e.Marks.Has(facts.Backlog) || f.Opening.IsAfter(e.Date) {
			continue
		}
		if in == nil || in(f.Households[e.Household], f.Areas[e.Area]) {
			c.Late.tally(true, population.PeriodOf(e.Date) < e.Period)
			added(e.Person, e.Area, e)
		}
	}
}

// addPerson counts the values that a person lacks. Education is required from age 6, marital status from 15.
func (c *Counts) addPerson(t *facts.Traits, age int) {
	const unknownEthnicity = 99
	number := c.Number.tally(true, !t.Flags.Has(facts.Numbered))
	born := c.Born.tally(true, !t.Born.Exact())
	ethnicity := c.Ethnicity.tally(true, t.Ethnicity == 0 || t.Ethnicity == unknownEthnicity)
	education := c.Education.tally(age >= 6, t.Education == 0)
	marital := c.Marital.tally(age >= 15, t.Marital == 0)
	c.Any.tally(true, number || born || ethnicity || education || marital)
}

func isVital(e *facts.Event) bool {
	switch e.Kind {
	case facts.Birth, facts.Death, facts.Arrival, facts.Departure:
		return true
	case facts.Marriage, facts.Divorce:
		return e.Marks.Has(facts.FirstPartner)
	}
	return false
}

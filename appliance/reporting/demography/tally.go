package demography

import (
	"iter"

	"tramxa/appliance/population"
	"tramxa/appliance/reporting/coverage"
	"tramxa/appliance/reporting/facts"
	"tramxa/appliance/reporting/indicator"
	"tramxa/appliance/reporting/report"
)

// A Book is one register's contribution to a place.
type Book struct {
	Facts *facts.Facts
	Span  coverage.Span
	Until population.Period // the last month before another book replaced it; 0 if none has
	// Contains reports whether a household in an area belongs to the place. If it is nil, all do.
	Contains func(household, area population.ID) bool
}

func (b *Book) contains(household uint32, area uint16) bool {
	return b.Contains == nil || b.Contains(b.Facts.Households[household], b.Facts.Areas[area])
}

// Events returns the events of the place that b has reported in the months m. These are the events
// that indicators count.
func (b *Book) Events(m report.Months) iter.Seq[*facts.Event] {
	return func(yield func(*facts.Event) bool) {
		for first, last := range b.Span.Runs(m.From, m.To) {
			events := b.Facts.During(first, last)
			for e := range events.All() {
				if !e.Marks.Has(facts.Backlog) && b.contains(e.Household, e.Area) && !yield(e) {
					return
				}
			}
		}
	}
}

// A tally holds the events of a place in one period. Arrays of three are indexed by population.Sex.
type tally struct {
	deaths        [3][indicator.UnknownAge + 1]int // by completed years on the day of death
	firstMarriage [3]mean
	firstBirth    mean
	single        [3][singleGroups]proportion // never married at the end of the period

	intervals        []int // days since the mother's previous birth
	unknownIntervals int

	episodes [indicator.Methods]episodes
}

// add adds the events that b has reported in the months m. Deaths and episodes enter rates, so they need closed months.
func (t *tally) add(b Book, m report.Months) {
	if b.Span.First() == 0 || b.Span.First() > m.To {
		return
	}
	if b.Until == 0 || b.Until >= m.To {
		t.addSingle(&b, min(m.To, population.PeriodOf(b.Span.Today)))
	}
	closed := b.Span.ClosedPart()
	var births []*facts.Event
	for e := range b.Events(m) {
		switch e.Kind {
		case facts.Death:
			if closed.Contains(e.Period) {
				t.deaths[e.Sex][ageAtDeath(e)]++
			}
		case facts.Marriage:
			if e.Marks.Has(facts.FirstMarriage) {
				t.firstMarriage[e.Sex].addAge(e.Born, e.Date)
			} else if !e.Marks.Has(facts.Remarriage) {
				t.firstMarriage[e.Sex].unknown++
			}
		case facts.Birth:
			births = append(births, e)
		}
	}
	t.addBirths(b.Facts, births)
	for first, last := range closed.Runs(m.From, m.To) {
		t.addEpisodes(&b, report.Months{From: first, To: last})
	}
}

// middle returns the number of the day in the middle of a possibly partial date.
func middle(d population.Date) int { return (d.First().Days() + d.Last().Days()) / 2 }

const (
	daysPerYear  = 365.25
	daysPerMonth = daysPerYear / 12
)

func ageAtDeath(e *facts.Event) int {
	if e.Born.Year == 0 {
		return indicator.UnknownAge
	}
	day := e.Period.Last()
	if e.Date.Year != 0 {
		day = population.DateOfDays(middle(e.Date))
	}
	age, _ := e.Born.First().AgeOn(day) // as facts.Age, which assigns the person-years
	return min(max(age, 0), indicator.OldestAge)
}

package indicator

import "tramxa/appliance/population"

// Ages are completed years. Groups have five of them.
const (
	OldestAge  = 100 // and over
	UnknownAge = OldestAge + 1
	Groups     = 18 // the last is 85 and over
)

// GroupOf returns the group of a known age.
func GroupOf(age int) int { return min(age/5, Groups-1) }

// Event is something that is counted in the month in which it happens.
type Event int

// The events. A person counts once in a calendar year for each of the four checks.
const (
	Births Event = iota
	Boys
	Girls
	ThirdBirths  // a third or later child
	YoungMothers // births to mothers surely under 20
	Deaths
	Arrivals   // from another commune
	Departures // to another commune
	Registered // written down when the book was begun
	Married    // persons
	MarriedUnderAge
	Divorced         // persons
	PrenatalComplete // tested for all four diseases
	NewbornComplete  // tested for all five
	PrenatalChecked
	NewbornChecked
	PremaritalChecked
	ElderlyChecked
	events
)

// Checks are the events for which a commune has yearly targets.
var Checks = [...]Event{PrenatalChecked, NewbornChecked, PremaritalChecked, ElderlyChecked}

// Methods is the number of methods of contraception, with 0 for none. 1 to 7 are modern.
const Methods = 9

// ByGroup counts by population.Sex and age group. Unknown ages are left out.
type ByGroup [3][Groups]int32

// Flows are what happened in some months.
type Flows struct {
	Events           [events]int32
	Died, Came, Left ByGroup            // by age at the end of the month
	Mothers          [Groups]int32      // births by the age of a mother who is in the book
	WithTarget       [len(Checks)]int32 // checks of the places that have a target
}

// Stock is who is there at the end of a month.
type Stock struct {
	Persons [3][UnknownAge + 1]int32 // by population.Sex and age
	Couples [Methods]int32           // married women of 15 to 49, by what they or their husbands use
	Targets [len(Checks)]int32       // of the year
}

// Month is the sums of one month.
type Month struct {
	Flows
	Stock
}

func add(to, from []int32) {
	for i, n := range from {
		to[i] += n
	}
}

func total(list []int32) (n int) {
	for _, v := range list {
		n += int(v)
	}
	return n
}

// Add adds other flows.
func (f *Flows) Add(o *Flows) {
	add(f.Events[:], o.Events[:])
	add(f.Mothers[:], o.Mothers[:])
	add(f.WithTarget[:], o.WithTarget[:])
	for sex := range f.Died {
		add(f.Died[sex][:], o.Died[sex][:])
		add(f.Came[sex][:], o.Came[sex][:])
		add(f.Left[sex][:], o.Left[sex][:])
	}
}

// Add adds another stock.
func (s *Stock) Add(o *Stock) {
	add(s.Targets[:], o.Targets[:])
	add(s.Couples[:], o.Couples[:])
	for sex := range s.Persons {
		add(s.Persons[sex][:], o.Persons[sex][:])
	}
}

// Of counts the persons of one sex from one age to another.
func (s *Stock) Of(sex population.Sex, from, to int) int { return total(s.Persons[sex][from : to+1]) }

// Aged counts the persons from one age to another.
func (s *Stock) Aged(from, to int) int {
	return s.Of(population.Male, from, to) + s.Of(population.Female, from, to) + s.Of(population.SexUnknown, from, to)
}

// Total counts all persons.
func (s *Stock) Total() int { return s.Aged(0, UnknownAge) }

// Series is the months of a place, one after the other. Copies share their months.
type Series struct {
	First  population.Period
	Months []Month
}

var nothing Month

// At returns a month; an empty one outside the series. It must not be changed.
func (s Series) At(p population.Period) *Month {
	if p < s.First || p >= s.end() {
		return &nothing
	}
	return &s.Months[p-s.First]
}

func (s Series) end() population.Period { return s.First + population.Period(len(s.Months)) }

// Clip returns the months from one to another.
func (s Series) Clip(from, to population.Period) Series {
	from, end := max(from, s.First), min(to+1, s.end())
	if from >= end {
		return Series{}
	}
	return Series{from, s.Months[from-s.First : end-s.First]}
}

// Join adds series up.
func Join(list ...Series) Series {
	if len(list) == 1 {
		return list[0]
	}
	var first, end population.Period
	for _, s := range list {
		if len(s.Months) == 0 {
			continue
		}
		if end == 0 || s.First < first {
			first = s.First
		}
		end = max(end, s.end())
	}
	all := Series{first, make([]Month, end-first)}
	for _, s := range list {
		for i := range s.Months {
			m := &all.Months[int(s.First-first)+i]
			m.Flows.Add(&s.Months[i].Flows)
			m.Stock.Add(&s.Months[i].Stock)
		}
	}
	return all
}

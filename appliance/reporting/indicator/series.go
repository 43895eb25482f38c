package indicator

import "tramxa/appliance/population"

// Ages are completed years. Age groups span five years.
const (
	OldestAge  = 100 // and over
	UnknownAge = OldestAge + 1
	Groups     = 18 // the last is 85 and over
)

// AgeGroup returns the index of the five-year age group that contains age.
func AgeGroup(age int) int { return min(age/5, Groups-1) }

// Event is a type of event that is counted by month.
type Event int

// The counted events. Summaries store them by number, so new ones go at the end.
// For each kind of health check, a person counts once per calendar year.
const (
	Births Event = iota
	Boys
	Girls
	ThirdBirths  // a third or later child
	YoungMothers // births to mothers surely under 20
	Deaths
	Arrivals   // from another commune
	Departures // to another commune
	Registered // first registration
	Married    // persons
	MarriedUnderAge
	Divorced         // persons
	PrenatalComplete // tested for all four diseases
	NewbornComplete  // tested for all five
	PrenatalChecked
	NewbornChecked
	PremaritalChecked
	ElderlyChecked
	Backlog            // vital events and migrations that count nowhere else; see coverage.IsBacklog
	OrderUnknown       // births
	MotherAgeUnknown   // births whose mother may or may not be under 20
	MotherAbsent       // births whose mother is not in the book
	MarriageAgeUnknown // persons who may or may not have married under age
	PrenatalScreened   // births; see package screening
	NewbornScreened    // births
	PremaritalScreened // persons who married

	// Summaries of release 4f50703 lack the following counts.

	Deliveries         // of known order; twins are one
	SecondDeliveries   // those of a second child
	LaterTwins         // births beyond the first of a delivery
	Weddings           // couples
	CounselledWeddings // see facts.Detail.CoupleExamined
	SecondPartners     // persons who married, and whose couple counts with the other partner
	events
)

// Checks lists the kinds of health check for which a commune has yearly targets.
var Checks = [...]Event{PrenatalChecked, NewbornChecked, PremaritalChecked, ElderlyChecked}

// Methods is the number of contraceptive method codes, including 0 for none. Codes 1 to 7 are modern methods.
const Methods = 9

// ByGroup counts by population.Sex and age group. Unknown ages are left out.
type ByGroup [3][Groups]int32

// Flows counts the births, deaths, moves and other events of one or more months.
type Flows struct {
	Events           [events]int32
	Died, Came, Left ByGroup            // by age at the end of the month
	Mothers          [Groups]int32      // births by the age of a mother who is in the book
	WithTarget       [len(Checks)]int32 // checks of the places that have a target
	AgeUnknown       [3][3]int32        // the deaths, arrivals and departures that ByGroup leaves out, by population.Sex
}

// BySex returns the count of Births, Deaths, Arrivals or Departures by population.Sex.
func (f *Flows) BySex(e Event) (n [3]int) {
	if e == Births {
		n[population.Male], n[population.Female] = int(f.Events[Boys]), int(f.Events[Girls])
		n[population.SexUnknown] = int(f.Events[Births] - f.Events[Boys] - f.Events[Girls])
		return n
	}
	groups := [...]*ByGroup{&f.Died, &f.Came, &f.Left}[e-Deaths]
	for sex := range n {
		n[sex] = total(groups[sex][:]) + int(f.AgeUnknown[e-Deaths][sex])
	}
	return n
}

// Stock is the population count at the end of a month.
type Stock struct {
	Persons  [3][UnknownAge + 1]int32 // by population.Sex and age
	Couples  [Methods]int32           // married women aged 15 to 49, by the method that they or their husbands use
	Unlisted [Methods]int32           // the part of Couples whose area lacks its list of methods; see facts.HealthList
	Targets  [len(Checks)]int32       // of the year
	Examined [12]int32                // persons of 60 and over, by the number of months since their last periodic check
}

// Month holds the events and the final population count of one month.
type Month struct {
	Flows
	Stock
}

func add(to, from []int32) { addTimes(to, from, 1) }

func addTimes(to, from []int32, times int32) {
	to = to[:len(from)] // spares the loop its bounds checks
	for i, n := range from {
		to[i] += n * times
	}
}

func total(list []int32) (n int) {
	for _, v := range list {
		n += int(v)
	}
	return n
}

// Add adds o to f.
func (f *Flows) Add(o *Flows) { f.addTimes(o, 1) }

// Add adds o to s.
func (s *Stock) Add(o *Stock) { s.addTimes(o, 1) }

// AddTimes adds o to m the given number of times, which may be negative.
func (m *Month) AddTimes(o *Month, times int32) {
	m.Flows.addTimes(&o.Flows, times)
	m.Stock.addTimes(&o.Stock, times)
}

func (f *Flows) addTimes(o *Flows, times int32) {
	addTimes(f.Events[:], o.Events[:], times)
	addTimes(f.Mothers[:], o.Mothers[:], times)
	addTimes(f.WithTarget[:], o.WithTarget[:], times)
	for sex := range f.Died {
		addTimes(f.Died[sex][:], o.Died[sex][:], times)
		addTimes(f.Came[sex][:], o.Came[sex][:], times)
		addTimes(f.Left[sex][:], o.Left[sex][:], times)
	}
	for e := range f.AgeUnknown {
		addTimes(f.AgeUnknown[e][:], o.AgeUnknown[e][:], times)
	}
}

func (s *Stock) addTimes(o *Stock, times int32) {
	addTimes(s.Targets[:], o.Targets[:], times)
	addTimes(s.Couples[:], o.Couples[:], times)
	addTimes(s.Unlisted[:], o.Unlisted[:], times)
	addTimes(s.Examined[:], o.Examined[:], times)
	for sex := range s.Persons {
		addTimes(s.Persons[sex][:], o.Persons[sex][:], times)
	}
}

// Of returns the number of persons of one sex whose age is in [from, to].
func (s *Stock) Of(sex population.Sex, from, to int) int { return total(s.Persons[sex][from : to+1]) }

// CountByAge returns the number of persons whose age is in [from, to].
func (s *Stock) CountByAge(from, to int) int {
	return s.Of(population.Male, from, to) + s.Of(population.Female, from, to) + s.Of(population.SexUnknown, from, to)
}

// Total counts all persons.
func (s *Stock) Total() int { return s.CountByAge(0, UnknownAge) }

// Series holds the totals of a place for consecutive months. Copies share the Months slice.
type Series struct {
	First  population.Period
	Months []Month
}

var emptyMonth Month

// At returns the totals of month p, or an empty Month if p is outside the series. The caller
// must not modify the result.
func (s Series) At(p population.Period) *Month {
	if p < s.First || p >= s.end() {
		return &emptyMonth
	}
	return &s.Months[p-s.First]
}

func (s Series) end() population.Period { return s.First + population.Period(len(s.Months)) }

// Clip returns the series restricted to the months in [from, to].
func (s Series) Clip(from, to population.Period) Series {
	from, end := max(from, s.First), min(to+1, s.end())
	if from >= end {
		return Series{}
	}
	return Series{from, s.Months[from-s.First : end-s.First]}
}

// Extend returns s continued through the month last, with its final population and no events. It is
// for a book that has stopped reporting.
func (s Series) Extend(last population.Period) Series {
	if len(s.Months) == 0 || last < s.end() {
		return s
	}
	months := make([]Month, last+1-s.First)
	for i := copy(months, s.Months); i < len(months); i++ {
		months[i].Stock = months[i-1].Stock
	}
	return Series{s.First, months}
}

// SumSeries returns the sum of the series, month by month.
func SumSeries(list ...Series) Series {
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

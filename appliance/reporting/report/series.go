package report

import (
	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/appliance/reporting/facts"
	"tramxa/appliance/reporting/indicator"
)

// seriesYears is the maximum number of past years that a monthly series covers.
const seriesYears = 20

// Partition divides a register's households into named groups. The zero Partition has the single group "".
type Partition struct {
	Household func(household, area population.ID) string // area is the one that the household was in at the time
	Main      string                                     // the part for persons whose household is unknown
}

// Series returns the monthly totals of each group of households in d, from the first month with any
// person through last. Its totals agree with those of [Compute] for each
// month, except that they count backlog events apart, and couples by the dates of late entries.
func Series(v *register.View, last population.Period, d Partition) (map[string]indicator.Series, error) {
	f, err := facts.Of(v)
	if err != nil {
		return nil, err
	}
	c := newSeriesCounter(f, seriesMonths(f, last))
	c.count(d.Household != nil, func(household, area population.ID) string {
		if d.Household == nil {
			return d.Main
		}
		return d.Household(household, area)
	})
	addTargets(v, c.parts[""], nil) // the commune's targets apply only to an unpartitioned register
	return c.parts, v.Err()
}

// A seriesCounter computes monthly totals from the facts of a register.
type seriesCounter struct {
	f           *facts.Facts
	health      *facts.HealthList
	first, last population.Period
	parts       map[string]indicator.Series
	months      *byPlace[[]indicator.Month] // those of the part that counts a place
}

func newSeriesCounter(f *facts.Facts, m Months) *seriesCounter {
	return &seriesCounter{f: f, health: f.HealthList(), first: m.From, last: m.To, parts: make(map[string]indicator.Series)}
}

// seriesMonths returns the months of the series that end with last.
func seriesMonths(f *facts.Facts, last population.Period) Months {
	for e := range f.Events.All() {
		if e.Marks.Has(facts.Enters) {
			return Months{max(min(last, e.Period), population.MonthPeriod(last.Year()-seriesYears, 1)), last}
		}
	}
	return Months{last, last}
}

// count fills c.parts. part returns the name of the part that counts a place; it ignores the household
// unless byHousehold is true.
func (c *seriesCounter) count(byHousehold bool, part func(household, area population.ID) string) {
	c.months = newByPlace(c.f, byHousehold, func(household, area population.ID) []indicator.Month {
		name := part(household, area)
		if _, ok := c.parts[name]; !ok {
			c.parts[name] = indicator.Series{First: c.first, Months: make([]indicator.Month, c.last-c.first+1)}
		}
		return c.parts[name].Months
	})
	c.countEvents()
	// The population is first recorded as monthly differences and then summed, which takes one update per
	// person per year instead of twelve.
	for run := range c.f.Residents.Overlapping(c.first, c.last) {
		for i := range run {
			c.countSpell(&run[i])
		}
	}
	for _, s := range c.parts {
		for i := 1; i < len(s.Months); i++ {
			s.Months[i].Stock.Add(&s.Months[i-1].Stock)
		}
	}
}

// seriesAge returns the index of indicator.Stock.Persons at the end of a month.
func seriesAge(born population.Date, per population.Period) int {
	if age := facts.Age(born, per); age >= 0 {
		return min(age, indicator.OldestAge)
	}
	return indicator.UnknownAge
}

// nextBirthday returns the first month after per in which the age may change.
func nextBirthday(born population.Date, per population.Period) population.Period {
	if born.Month == 2 && born.Day == 29 {
		return per + 1
	}
	return per + population.Period((max(int(born.Month), 1)-per.Month()+11)%12+1)
}

// countSpell adds a spell to the monthly differences of the population.
func (c *seriesCounter) countSpell(r *facts.Spell) {
	months := c.months.at(r.Household, r.Area)
	married, method := r.Sex == population.Female && r.Marital == population.Married, min(r.Method, indicator.Methods-1)
	unlisted := married && c.health.Unlisted(r.Person)
	for from, end := max(r.From, c.first), min(r.To, c.last+1); from < end; {
		age, next := seriesAge(r.Born, from), min(nextBirthday(r.Born, from), end)
		couple := married && 15 <= age && age <= 49
		add := func(per population.Period, n int32) {
			m := &months[per-c.first]
			m.Persons[r.Sex][age] += n
			if couple {
				m.Couples[method] += n
			}
			if couple && unlisted {
				m.Unlisted[method] += n
			}
		}
		add(from, 1)
		if next <= c.last {
			add(next, -1)
		}
		if elderlyAge <= age && age != indicator.UnknownAge {
			c.countExamined(months, r.LastElderly, from, next)
		}
		from = next
	}
}

// countExamined counts an elderly person in the months [from, end) by the time since her last check.
func (c *seriesCounter) countExamined(months []indicator.Month, check, from, end population.Period) {
	for per := from; per < min(end, check+12); per++ {
		months[per-c.first].Examined[per-check]++
		if per < c.last {
			months[per+1-c.first].Examined[per-check]--
		}
	}
}

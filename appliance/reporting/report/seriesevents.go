package report

import (
	"math/bits"
	"slices"
	"sync"

	"tramxa/appliance/population"
	"tramxa/appliance/population/territory"
	"tramxa/appliance/register"
	"tramxa/appliance/reporting/facts"
	"tramxa/appliance/reporting/indicator"
)

// seriesFormulas defines the events that are counted with the same formulas as rows of the forms.
var seriesFormulas = map[indicator.Event]string{
	indicator.Married:           "persons(marriage)",
	indicator.Divorced:          "persons(divorce)",
	indicator.PrenatalComplete:  "persons(health_checked, what 1, tested 1-4, once)",
	indicator.NewbornComplete:   "persons(health_checked, what 2, tested 5-9)",
	indicator.PrenatalChecked:   "persons(health_checked, what 1, once)",
	indicator.NewbornChecked:    "persons(health_checked, what 2, once)",
	indicator.PremaritalChecked: "persons(health_checked, what 3, once)",
	indicator.ElderlyChecked:    "persons(health_checked, what 4, once)",
}

// seriesSieve holds the seriesFormulas. The term of each is its event.
var seriesSieve = sync.OnceValue(func() *sieve {
	var list []formula
	for event, text := range seriesFormulas {
		f, _ := parseFormula(text)
		f.what = term(event)
		list = append(list, f)
	}
	return newSieves(list, ofEntries)[0]
})

// countEvents counts the events of all months.
func (c *seriesCounter) countEvents() {
	entries := newMatcher(seriesSieve(), c.f, nil)
	for year := YearOf(c.first); year.From <= c.last; year = year.Step(1) {
		clear(entries.counted)
		deliveries := make(deliverySet)
		events := c.f.During(max(year.From, c.first), min(year.To, c.last))
		for e := range events.All() {
			m, d := &c.months.at(e.Household, e.Area)[e.Period-c.first], &c.f.Details[e.Detail]
			if e.Marks.Has(facts.Backlog) {
				m.Events[indicator.Backlog]++
				continue
			}
			addFlow(m, e, d)
			if e.Kind == facts.Birth {
				deliveries.count(m, delivery{e.Household, e.Mother, e.Born, e.Period}, d.Order)
			}
			if open := entries.candidates(e); open != 0 {
				for yes, _ := entries.match(e, open, new(gapMasks)); yes != 0; yes &= yes - 1 {
					m.Events[entries.formulas[bits.TrailingZeros64(yes)].what]++
				}
			}
		}
	}
}

// A delivery identifies the births of one mother on one day that count in one month. The household
// stands in for a mother who is not in the register.
type delivery struct {
	household, mother uint32
	born              population.Date
	period            population.Period
}

// A deliverySet says, for each delivery seen, which of its events have been counted.
type deliverySet map[delivery]struct{ known, second bool }

// count adds the birth of a child to the deliveries in m. order is 0 if it is unknown.
func (set deliverySet) count(m *indicator.Month, d delivery, order uint8) {
	counted, twin := set[d]
	if twin {
		m.Events[indicator.LaterTwins]++
	}
	if order != 0 && !counted.known {
		m.Events[indicator.Deliveries]++
		counted.known = true
	}
	if order == 2 && !counted.second {
		m.Events[indicator.SecondDeliveries]++
		counted.second = true
	}
	set[d] = counted
}

// addFlow counts a registration, birth, death, arrival or departure in m, or the details of a marriage.
func addFlow(m *indicator.Month, e *facts.Event, d *facts.Detail) {
	count := func(event indicator.Event, yes bool) {
		if yes {
			m.Events[event]++
		}
	}
	byAge := func(event indicator.Event, groups *indicator.ByGroup) {
		m.Events[event]++
		if age := facts.Age(e.Born, e.Period); age >= 0 {
			groups[e.Sex][indicator.AgeGroup(age)]++
		} else {
			m.AgeUnknown[event-indicator.Deaths][e.Sex]++
		}
	}
	switch e.Kind {
	case facts.Registered:
		m.Events[indicator.Registered]++
	case facts.Death:
		byAge(indicator.Deaths, &m.Died)
	case facts.Arrival:
		byAge(indicator.Arrivals, &m.Came)
	case facts.Departure:
		byAge(indicator.Departures, &m.Left)
	case facts.Marriage:
		yes, why := underMarriageAge(e.Sex, e.Born, e.Date)
		count(indicator.MarriedUnderAge, yes)
		count(indicator.MarriageAgeUnknown, why != 0)
		count(indicator.PremaritalScreened, d.Premarital)
		first := e.Marks.Has(facts.FirstPartner)
		count(indicator.Weddings, first)
		count(indicator.CounselledWeddings, first && d.CoupleExamined())
		count(indicator.SecondPartners, !first)
	case facts.Birth:
		m.Events[indicator.Births]++
		count(indicator.Boys, e.Sex == population.Male)
		count(indicator.Girls, e.Sex == population.Female)
		count(indicator.OrderUnknown, d.Order == 0)
		count(indicator.ThirdBirths, d.Order >= 3)
		count(indicator.MotherAbsent, e.Mother == 0)
		count(indicator.PrenatalScreened, d.Prenatal)
		count(indicator.NewbornScreened, d.Newborn)
		young := under(20, e.MotherBorn, e.Born)
		count(indicator.YoungMothers, young == population.Yes)
		count(indicator.MotherAgeUnknown, young == population.Maybe)
		if age, _ := e.MotherBorn.First().AgeOn(e.Born.First()); e.MotherBorn.Year != 0 && age >= 0 {
			m.Mothers[indicator.AgeGroup(age)]++
		}
	}
}

// firstCheckTarget is the code of the yearly target for the first kind of health check; the others follow it.
const firstCheckTarget = 108

func isCheckTarget(f population.GivenFigure) bool {
	return f.Target && firstCheckTarget <= f.What && int(f.What) < firstCheckTarget+len(indicator.Checks)
}

// addTargets adds to s the yearly health check targets of hamlet h, or of the commune if h is nil.
func addTargets(v *register.View, s indicator.Series, h *territory.Hamlet) {
	for year := YearOf(s.First); len(s.Months) > 0 && int(year.From) < int(s.First)+len(s.Months); year = year.Step(1) {
		set, part := FiguresOf(v, year.To), s.Clip(year.From, year.To)
		if !slices.ContainsFunc(set.Given, isCheckTarget) {
			continue
		}
		for i := range part.Months {
			m := &part.Months[i]
			for check, event := range indicator.Checks {
				if n, _ := Target(v, set, population.Code(firstCheckTarget+check), h, (part.First + population.Period(i)).Last()); n > 0 {
					m.Targets[check], m.WithTarget[check] = int32(min(n, 1<<22)), m.Events[event]
				}
			}
		}
	}
}

package indicator

import "tramxa/appliance/population"

// Place is a province, commune or hamlet with its monthly totals up to Today.
type Place struct {
	Code, Name string
	Today      population.Date
	Series
}

// Region is a province with its communes, or a commune with its hamlets.
type Region struct {
	Place
	Parts []Place
}

// Find returns the commune or hamlet with the given code, or the region itself for "".
func (r *Region) Find(code string) (Place, bool) {
	for _, p := range r.Parts {
		if p.Code == code && code != "" {
			return p, true
		}
	}
	return r.Place, code == ""
}

// LastFullMonth returns the last completed month, or the current month if the register opened in it.
func (p Place) LastFullMonth() population.Period {
	return max(population.PeriodOf(p.Today).Prev(), p.First)
}

// Sum holds the event counts, person-years and final population of a place over a range of months.
type Sum struct {
	Flows
	End    Stock
	Months int                        // number of months that have started
	Years  [3][UnknownAge + 1]float64 // person-years by population.Sex and age
}

// Sum adds up p's totals for the months in [from, to], ignoring those after p.Today.
func (p Place) Sum(from, to population.Period) *Sum {
	s := new(Sum)
	if to = min(to, population.PeriodOf(p.Today)); from > to || len(p.Months) == 0 {
		return s
	}
	for per := max(from, p.First); per <= to; per++ {
		m, before, half := p.At(per), p.At(per.Prev()), p.partOfYear(per)/2
		s.Flows.Add(&m.Flows)
		for sex := range s.Years {
			for age := range s.Years[sex] {
				s.Years[sex][age] += float64(m.Persons[sex][age]+before.Persons[sex][age]) * half
			}
		}
	}
	s.End, s.Months = p.At(to).Stock, int(to)-int(max(from, p.First))+1
	return s
}

func (p Place) partOfYear(per population.Period) float64 {
	january := population.MonthPeriod(per.Year(), 1)
	days := min(per.Last().Days(), p.Today.Days()) - per.First().Days() + 1
	return float64(days) / float64((january+12).First().Days()-january.First().Days())
}

// PersonYearsBySex returns the person-years lived by one sex at the ages in [from, to].
func (s *Sum) PersonYearsBySex(sex population.Sex, from, to int) (years float64) {
	for _, y := range s.Years[sex][from : to+1] {
		years += y
	}
	return years
}

// PersonYears returns the person-years lived by all sexes at the ages in [from, to].
func (s *Sum) PersonYears(from, to int) float64 {
	return s.PersonYearsBySex(population.Male, from, to) + s.PersonYearsBySex(population.Female, from, to) + s.PersonYearsBySex(population.SexUnknown, from, to)
}

// HasInitialRegistration reports whether more than 2% of the population entered by first
// registration in these months, as happens when a register is opened.
func (s *Sum) HasInitialRegistration() bool { return int(s.Events[Registered])*50 > s.End.Total() }

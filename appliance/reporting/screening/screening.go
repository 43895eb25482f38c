// Package screening finds the health checks that belong to a birth or a wedding, so that a
// screening rate counts a subset of the births or weddings in its denominator.
package screening

import (
	"slices"

	"tramxa/appliance/population"
	"tramxa/appliance/register/timeline"
)

// Codes of the kinds of health check.
const (
	prenatal population.Code = 1 + iota
	newborn
	premarital
)

// Prenatal reports whether mother was tested for diseases 1 to 4 in the month of the birth or the ten before.
func Prenatal(r *timeline.Reader, mother population.ID, born population.Date) bool {
	return testedFor(before(checks(r, mother, prenatal), born, 10), 1, 4)
}

// Newborn reports whether child has been tested for diseases 5 to 9.
func Newborn(r *timeline.Reader, child population.ID) bool {
	return testedFor(checks(r, child, newborn), 5, 9)
}

// NewbornDate returns the date of child's first newborn screening, or the zero Date.
func NewbornDate(r *timeline.Reader, child population.ID) population.Date {
	if list := checks(r, child, newborn); len(list) > 0 {
		return list[0].Date
	}
	return population.Date{}
}

// Premarital reports whether person had a premarital check in the month of the wedding or the twelve before.
func Premarital(r *timeline.Reader, person population.ID, wedding population.Date) bool {
	return len(before(checks(r, person, premarital), wedding, 12)) > 0
}

// BeforeWedding is like [Premarital], but leaves out a check that certainly followed the wedding within its month.
func BeforeWedding(r *timeline.Reader, person population.ID, wedding population.Date) bool {
	inTime := func(e population.HealthChecked) bool { return wedding.Before(e.Date) != population.Yes }
	return slices.ContainsFunc(before(checks(r, person, premarital), wedding, 12), inTime)
}

func checks(r *timeline.Reader, id population.ID, what population.Code) (list []population.HealthChecked) {
	for _, l := range r.HealthEntries(id) {
		if e, ok := l.Entry.(population.HealthChecked); ok && e.What == what {
			list = append(list, e)
		}
	}
	return list
}

// before keeps the checks that may be dated in the month of day or the given number of months before.
func before(list []population.HealthChecked, day population.Date, months population.Period) []population.HealthChecked {
	return slices.DeleteFunc(list, func(e population.HealthChecked) bool {
		return population.PeriodOf(e.Date.First()) > population.PeriodOf(day.Last()) || population.PeriodOf(e.Date.Last())+months < population.PeriodOf(day.First())
	})
}

func testedFor(list []population.HealthChecked, first, last population.Code) bool {
	tested := make(map[population.Code]bool)
	for _, e := range list {
		for _, r := range e.Results {
			if first <= r.Disease && r.Disease <= last && r.Found > population.FoundNotDone {
				tested[r.Disease] = true
			}
		}
	}
	return len(tested) == int(last-first)+1
}

package forecast

import (
	"math"

	"tramxa/appliance/population"
	"tramxa/appliance/reporting/indicator"
)

const (
	// Years is how far a forecast goes.
	Years = 10
	// Variation is by how much births and net migration of the low and high variants differ.
	Variation = 0.15
	// ScreeningPrice is the most that the state pays for a prenatal screening, in đồng (NĐ 168/2026).
	ScreeningPrice = 900_000
)

// Year is a place at the end of a month, with what it needs.
type Year struct {
	End        population.Period `json:"end"`
	Persons    int               `json:"persons"`
	Low        int               `json:"low"`
	High       int               `json:"high"`
	Births     int               `json:"births"`         // of the twelve months
	FirstGrade int               `json:"first_grade"`    // children of six
	Screening  int64             `json:"screening_dong"` // if each birth was screened
	Elderly    int               `json:"aged_60"`        // and over
	Oldest     int               `json:"aged_80"`        // and over
	Ages       [2]ByAge          `json:"-"`              // men, women
}

// Forecast is the years ahead of a place. The first of them is counted, not projected.
type Forecast struct {
	Years  []Year `json:"years"`
	Months int    `json:"months"` // of the register that gave the rates
	Rates  Rates  `json:"-"`
}

// Start returns the month from which a place is projected: the last December, so that school
// years fit, unless books were begun since.
func Start(p indicator.Place) population.Period {
	last := p.LastFull()
	december := last - population.Period(last.Month()%12)
	if december < p.First || p.Sum(december+1, last).BooksBegun() {
		return last
	}
	return december
}

// Of projects a place of a region from the end of a month, by what was known then. It has no
// years when nobody of known age and sex was in the book.
func Of(r *indicator.Region, p indicator.Place, start population.Period) Forecast {
	f := Forecast{Rates: Estimate(r.Place, start, National())}
	if p.Code != r.Code {
		f.Rates = Estimate(p, start, f.Rates)
	}
	ages, ok := known(&p.At(start).Stock)
	if !ok {
		return f
	}
	f.Months = min(int(start-p.First)+1, 12*RateYears)
	first := yearOf(start, ages, float64(p.Sum(start-11, start).Events[indicator.Births]))
	f.Years = project(first, f.Rates)
	low, high := project(first, f.Rates.varied(-Variation)), project(first, f.Rates.varied(Variation))
	for i := range f.Years {
		f.Years[i].Low, f.Years[i].High = low[i].Persons, high[i].Persons
	}
	return f
}

// known spreads the persons of unknown age or sex over the others.
func known(s *indicator.Stock) (ages [2]ByAge, ok bool) {
	n := s.Of(population.Male, 0, indicator.OldestAge) + s.Of(population.Female, 0, indicator.OldestAge)
	scale := float64(s.Total()) / float64(max(n, 1))
	for i, sex := range sexes {
		for age := range ages[i] {
			ages[i][age] = float64(s.Persons[sex][age]) * scale
		}
	}
	return ages, n > 0
}

func project(y Year, r Rates) []Year {
	years := []Year{y}
	for range Years {
		of := func(sex int) cohorts {
			c := cohorts{width: 1, persons: y.Ages[sex][:], lived: lifeTable(r.Death[sex])}
			for age, n := range c.persons {
				c.migration = append(c.migration, n*(r.Arrival[sex][age]-r.Departure[sex][age]))
			}
			return c
		}
		w, m, births := step(of(women), of(men), r.Fertility[:], r.Boys)
		y = yearOf(y.End+12, [2]ByAge{men: ByAge(m), women: ByAge(w)}, sum(births))
		years = append(years, y)
	}
	return years
}

func yearOf(end population.Period, ages [2]ByAge, births float64) Year {
	y := Year{End: end, Ages: ages, Births: int(math.Round(births))}
	y.Persons, y.FirstGrade = y.aged(0, indicator.OldestAge), y.aged(6, 6)
	y.Elderly, y.Oldest = y.aged(60, indicator.OldestAge), y.aged(80, indicator.OldestAge)
	y.Screening = int64(y.Births) * ScreeningPrice
	return y
}

func (y *Year) aged(from, to int) int {
	return int(math.Round(sum(y.Ages[men][from:to+1]) + sum(y.Ages[women][from:to+1])))
}

// Trial is a forecast made some years ago, beside what came and beside the naive one, by which
// everything stays as it was.
type Trial struct {
	Forecast Year `json:"forecast"`
	Naive    Year `json:"naive"`
	Counted  Year `json:"counted"`
}

// HoldBack forecasts the end of a month without the years before it: five, or as many as leave
// a year to learn from. ok is false when a book is too young for that.
func HoldBack(r *indicator.Region, p indicator.Place, end population.Period) (t Trial, ok bool) {
	years := min(5, (int(end)-int(p.First)+1)/12-1)
	if years < 1 || p.Sum(end+1-population.Period(12*years), end).BooksBegun() {
		return t, false
	}
	then, now := Of(r, p, end-population.Period(12*years)), Of(r, p, end)
	if then.Years == nil || now.Years == nil {
		return t, false
	}
	return Trial{Forecast: then.Years[years], Naive: then.Years[0], Counted: now.Years[0]}, true
}

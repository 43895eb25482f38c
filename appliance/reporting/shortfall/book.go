package shortfall

import (
	"cmp"
	"math/bits"

	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/appliance/reporting/coverage"
	"tramxa/appliance/reporting/facts"
	"tramxa/appliance/reporting/forecast"
	"tramxa/appliance/reporting/indicator"
)

// Lengths of time, in months.
const (
	recentMonths  = 12
	historyMonths = 24 // before the recent ones
	maxAge        = 15 // of a recent month, so that a book that stops reporting loses its verdicts
)

// Read returns a book's inhabited areas, ready for [Rank].
func Read(book *register.View, today population.Date) ([]Area, error) {
	f, err1 := facts.Of(book)
	span, err2 := coverage.SpanOf(book, today)
	if err := cmp.Or(err1, err2); err != nil || span.Opened.IsZero() {
		return nil, err
	}
	areas, territory := assess(f, span), f.Places(book).Territory
	for i := range areas {
		a := territory.Area(areas[i].ID, today)
		areas[i].Number, areas[i].Hamlet = a.Number, a.HamletName
	}
	return areas, book.Err()
}

// Reported returns the persons whose births or deaths Read counts as reported in an area. kind is facts.Birth or facts.Death.
func Reported(book *register.View, today population.Date, area population.ID, kind facts.Kind) (persons []population.ID, err error) {
	f, err1 := facts.Of(book)
	span, err2 := coverage.SpanOf(book, today)
	if err := cmp.Or(err1, err2); err != nil || span.Opened.IsZero() {
		return nil, err
	}
	from, to := assessedMonths(span)
	for e := range f.During(from, facts.Open).All() {
		if e.Kind == kind && f.Areas[e.Area] == area && isCounted(e, span, from, to) {
			persons = append(persons, f.Persons[e.Person])
		}
	}
	return persons, book.Err()
}

// assessedMonths returns the months whose events are compared with the expected counts.
func assessedMonths(span coverage.Span) (from, to population.Period) {
	now := population.PeriodOf(span.Today)
	// While a month is open, some areas' slips may still be on their way.
	to = span.ClosedPart().LastThrough(now - 1)
	return max(to+1, now-maxAge+recentMonths) - recentMonths, to
}

func assess(f *facts.Facts, span coverage.Span) (areas []Area) {
	from, to := assessedMonths(span)
	earlier, _ := count(f, span, from-historyMonths, min(to, from-1))
	recent, months := count(f, span, from, to)
	inhabited := make([]bool, len(f.Areas))
	for run := range f.Residents.At(population.PeriodOf(span.Today)) {
		for i := range run {
			inhabited[run[i].Area] = true
		}
	}
	for i, p := range predict(recent, predict(earlier, nil)) {
		if i > 0 && inhabited[i] {
			areas = append(areas, Area{ID: f.Areas[i], Months: months[i], Through: to, Births: p.counts[births], Deaths: p.counts[deaths], Chance: p.chance})
		}
	}
	return areas
}

// count returns, by index in f.Areas, the events of the months within [from, to], those that
// national rates give, and the number of those months in which the area had residents. It leaves out
// collective households, such as barracks, whose members report their events elsewhere.
// The range must not exceed 64 months.
func count(f *facts.Facts, span coverage.Span, from, to population.Period) (areas []counts, months []int) {
	areas, months = make([]counts, len(f.Areas)), make([]int, len(f.Areas))
	if from > to {
		return areas, months
	}
	// Bit i of covered and of inhabited stands for the month from+i.
	var covered uint64
	years := make([]float64, to+1-from)
	inhabited := make([]uint64, len(f.Areas))
	for i := range years {
		if years[i] = span.Years(from + population.Period(i)); years[i] != 0 {
			covered |= 1 << i
		}
	}
	// Each spell is read once, because reading a ward's residents for each month is too slow for a page.
	rates := forecast.NationalRates()
	cohorts := make(map[cohort][][2]float64)
	for run := range f.Residents.Overlapping(from, to) {
		for i := range run {
			s := &run[i]
			first, end := max(s.From, from)-from, min(s.To, to+1)-from
			inhabited[s.Area] |= 1<<end - 1<<first // the bits [first, end)
			if s.Flags.Has(facts.Collective) {
				continue
			}
			c := cohortOf(s)
			sums := cohorts[c]
			if sums == nil {
				sums = c.expected(&rates, from, years)
				cohorts[c] = sums
			}
			areas[s.Area][births].Expected += sums[end][births] - sums[first][births]
			areas[s.Area][deaths].Expected += sums[end][deaths] - sums[first][deaths]
		}
	}
	for i := range months {
		months[i] = bits.OnesCount64(inhabited[i] & covered)
	}
	for e := range f.During(from, facts.Open).All() {
		switch {
		case !isCounted(e, span, from, to):
		case e.Kind == facts.Birth:
			areas[e.Area][births].Reported++
		case e.Kind == facts.Death:
			areas[e.Area][deaths].Reported++
		}
	}
	return areas, months
}

// isCounted reports whether e happened in a covered month within [from, to], and the expected counts allow for it.
func isCounted(e *facts.Event, span coverage.Span, from, to population.Period) bool {
	// A late entry counts when it happened, so recording what a round finds clears the area at once.
	month := e.Period
	if e.Date.Month != 0 {
		month = population.PeriodOf(e.Date)
	}
	return month >= from && month <= to && span.Contains(month) && !e.Marks.Has(facts.Backlog) && !e.Flags.Has(facts.Collective)
}

// A cohort is the persons of one sex who have the same age at the end of every month.
type cohort struct {
	born population.Date
	sex  population.Sex
}

func cohortOf(s *facts.Spell) cohort {
	c := cohort{s.Born, s.Sex}
	if c.born.Month != 2 || c.born.Day != 29 { // only this birthday can move to another month
		c.born.Day = 0
	}
	return c
}

// expected returns, at index n, the births and deaths that rates give for one member of c in the
// first n months. The months begin with from, and years holds their lengths.
func (c cohort) expected(rates *forecast.Rates, from population.Period, years []float64) [][2]float64 {
	sums := make([][2]float64, len(years)+1)
	for i, length := range years {
		sum := sums[i]
		switch age := min(facts.Age(c.born, from+population.Period(i)), indicator.OldestAge); {
		case age < 0:
		case c.sex == population.Female:
			sum[births] += length * rates.Fertility[age]
			sum[deaths] += length * rates.Death[1][age]
		default:
			sum[deaths] += length * rates.Death[0][age]
		}
		sums[i+1] = sum
	}
	return sums
}

package shortfall

import (
	"cmp"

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

func assess(f *facts.Facts, span coverage.Span) (areas []Area) {
	now := population.PeriodOf(span.Today)
	// While a month is open, some areas' slips may still be on their way.
	to := span.ClosedPart().LastThrough(now - 1)
	from := max(to+1, now-maxAge+recentMonths) - recentMonths
	earlier, _ := count(f, span, from-historyMonths, min(to, from-1))
	recent, months := count(f, span, from, to)
	inhabited := make([]bool, len(f.Areas))
	for run := range f.Residents.At(now) {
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
func count(f *facts.Facts, span coverage.Span, from, to population.Period) (areas []counts, months []int) {
	areas, months = make([]counts, len(f.Areas)), make([]int, len(f.Areas))
	rates, seen := forecast.NationalRates(), make([]population.Period, len(f.Areas))
	for month := from; month <= to; month++ {
		years := span.Years(month)
		if years == 0 {
			continue
		}
		for run := range f.Residents.At(month) {
			for i := range run {
				s := &run[i]
				if seen[s.Area] != month {
					seen[s.Area] = month
					months[s.Area]++
				}
				switch c, age := &areas[s.Area], min(facts.Age(s.Born, month), indicator.OldestAge); {
				case age < 0 || s.Flags.Has(facts.Collective):
				case s.Sex == population.Female:
					c[births].Expected += years * rates.Fertility[age]
					c[deaths].Expected += years * rates.Death[1][age]
				default:
					c[deaths].Expected += years * rates.Death[0][age]
				}
			}
		}
	}
	for e := range f.During(from, facts.Open).All() {
		// A late entry counts when it happened, so recording what a round finds clears the area at once.
		month := e.Period
		if e.Date.Month != 0 {
			month = population.PeriodOf(e.Date)
		}
		switch {
		case month < from || month > to || !span.Contains(month) || e.Marks.Has(facts.Backlog) || e.Flags.Has(facts.Collective):
		case e.Kind == facts.Birth:
			areas[e.Area][births].Reported++
		case e.Kind == facts.Death:
			areas[e.Area][deaths].Reported++
		}
	}
	return areas, months
}

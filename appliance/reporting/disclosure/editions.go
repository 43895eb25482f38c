package disclosure

import (
	"cmp"
	"maps"

	"tramxa/appliance/population"
	"tramxa/appliance/reporting/indicator"
	"tramxa/appliance/reporting/report"
)

// Editions records, for the months and quarters of a year and for the year itself, whether the open data show
// a province's births and deaths. The keys are those of report.Months.String. The two counts are hidden
// together, because the population of each month is always shown and may reveal their difference.
type Editions map[string]bool

// Decide returns e with a decision for each period of the year that ends by the month until. A decision depends
// on no later month, so the periods can be published as they close, or in any other order.
//
// A month is hidden if it has a small count, and a quarter or year if subtracting its shown parts would reveal a
// hidden month. A month or quarter is also hidden if earlier ones need it as cover, so that the year can be shown.
func (e Editions) Decide(p indicator.Place, until population.Period) Editions {
	all := make(Editions)
	maps.Copy(all, e)
	decide := func(m report.Months, shown bool) bool {
		if _, ok := all[m.String()]; !ok {
			all[m.String()] = shown
		}
		return all[m.String()]
	}
	var earlier, quarter cover // the hidden months that no shown quarter includes
	year := report.YearOf(until)
	for month := year.From; month <= until; month++ {
		s := p.Sum(month, month)
		births, deaths := int(s.Events[indicator.Births]), int(s.Events[indicator.Deaths])
		if !decide(single(month), !Small(births) && !Small(deaths) && earlier.plus(quarter).safe()) {
			quarter = quarter.plus(cover{1, min(births, deaths)})
		}
		if q := report.QuarterOf(month); month == q.To {
			if !decide(q, quarter.safe() && (earlier.safe() || quarter.months == 0)) {
				earlier = earlier.plus(quarter)
			}
			quarter = cover{}
		}
	}
	if until == year.To {
		decide(year, earlier.safe())
	}
	return all
}

// A cover is a set of hidden months whose sum a reader may learn. Slack is the number of pairs of a birth and a
// death in them: moving a pair to another of the months changes no shown count.
type cover struct{ months, slack int }

func (c cover) plus(d cover) cover { return cover{c.months + d.months, c.slack + d.slack} }

func (c cover) safe() bool { return c.months == 0 || c.months > 1 && c.slack >= MinCount }

// The positions of the terms on the balance axis.
const (
	birthsTerm = 1 + iota
	deathsTerm
	arrivalsTerm
	departuresTerm
)

// Restrict tells a table of the population balance what the editions reveal about the province's totals in
// the period m, which is at position at on axis 3.
func (e Editions) Restrict(t *Table, m report.Months, at int) {
	shown, ok := e[m.String()]
	if !ok {
		return
	}
	for _, term := range []int{birthsTerm, deathsTerm} {
		c := Cell{0, AllSexes, term, at}
		if shown && !Small(t.Count(c)) {
			t.SetKnown(c)
			continue
		}
		if t.Protect(c); m.From != m.To {
			t.setBound(c, atLeast) // its shown months
		}
	}
	if m == report.YearOf(m.From) { // the growth of each month gives a minimum for the moves
		t.setBound(Cell{0, AllSexes, arrivalsTerm, at}, atLeast)
		t.setBound(Cell{0, AllSexes, departuresTerm, at}, atLeast)
	}
}

// SetEditions makes f assume that the open data publish every month and quarter of its region. stored returns
// the decisions that were made for a year so far.
func (f *Filter) SetEditions(stored func(year int) (Editions, error)) { f.stored = stored }

// editionsOf returns the decisions for the year of a month, or nil if f has no editions.
func (f *Filter) editionsOf(month population.Period) Editions {
	year := report.YearOf(month)
	if f.stored != nil && f.editions[year] == nil {
		e, err := f.stored(month.Year())
		e = e.Decide(f.region.Place, year.To)
		for later := max(year.From, population.PeriodOf(f.region.Today)+1); later <= year.To; later++ {
			e[single(later).String()] = true // a reader knows that it counts nothing yet
			if q := report.QuarterOf(later); q.From == later {
				e[q.String()] = true
			}
		}
		f.editions[year], f.err = e, cmp.Or(f.err, err)
	}
	return f.editions[year]
}

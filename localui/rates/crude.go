package rates

import (
	"tramxa/appliance/population"
	"tramxa/appliance/reporting/indicator"
	"tramxa/appliance/reporting/report"
	"tramxa/localui/reports"
)

// A flow is a kind of event, as a report and the books count it.
type flow struct {
	row   string
	event indicator.Event
}

var (
	births     = flow{"births", indicator.Births}
	deaths     = flow{"deaths", indicator.Deaths}
	arrivals   = flow{"arrivals", indicator.Arrivals}
	departures = flow{"departures", indicator.Departures}
)

// crudeRates holds the events of each rate per person-year. A net rate subtracts the second from the first.
var crudeRates = map[string][]flow{
	"birth_rate":       {births},
	"death_rate":       {deaths},
	"natural_increase": {births, deaths},
	"net_migration":    {arrivals, departures},
	"marriage_rate":    {{"married", indicator.Married}},
}

// rateTerms returns the events and person-years of a rate in p's report. ok is false unless both cover all of m,
// and if the books have the same figures.
func (t *Territory) rateTerms(i indicator.Indicator, p Part, m report.Months) (rows terms, ok bool) {
	var counts [2]int
	for n, f := range crudeRates[i.Code] {
		row := reports.RowOf(p.Report, f.row)
		if !isWhole(row) {
			return rows, false
		}
		counts[n] = row.Value
	}
	if !t.coversAllMonths(p, m) {
		return rows, false
	}
	// Books that agree with the report know its person-years to the day.
	books := t.Books(p.Code, m)
	samePersons := ownPopulation(p) == 0 || ownPopulation(p) == books.End.Total() // a month's form has none
	if f := i.Of(books); !p.exceedsBooks() && f.Known && f.Count == counts[0]-counts[1] && samePersons {
		return rows, false
	}
	persons := t.meanPopulation(p, m)
	return terms{count: counts[0], less: counts[1], base: persons * years(m), fromReport: true, exceedsBooks: p.exceedsBooks()}, persons > 0
}

// coversAllMonths reports whether the whole rows of p hold the events of all of m, and of no other months.
func (t *Territory) coversAllMonths(p Part, m report.Months) bool {
	books := t.Books(p.Code, m)
	switch {
	case !t.hasEnded(m):
		return p.Paper && p.Complete
	case !p.exceedsBooks():
		// The books know from which day each person counts, and leave out the events from before it.
		opensLate := !p.Report.Opened.IsZero() || books.Extent.Late > 0 || books.HasLateRegistration()
		return p.Complete && !opensLate && books.Extent.Backlog == 0
	case p.Complete || books.Unclosed == 0:
		return true
	}
	// Some of a province's books are always late. They may lack a fiftieth of its person-years.
	open := float64(books.End.Total())*years(m) - books.PersonYears(0, indicator.UnknownAge)
	return p.Group && 50*open <= float64(ownPopulation(p))*years(m)
}

// years returns the length of m. As in the books, a day is a share of its own year.
func years(m report.Months) (n float64) {
	days := func(m report.Months) float64 { return float64(m.To.Last().Days() - m.From.First().Days() + 1) }
	for month := m.From; month <= m.To; month++ {
		n += days(only(month)) / days(report.YearOf(month))
	}
	return n
}

func only(month population.Period) report.Months { return report.Months{From: month, To: month} }

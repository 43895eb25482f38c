package summary

import (
	"cmp"
	"errors"
	"slices"

	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/appliance/reporting/coverage"
	"tramxa/appliance/reporting/indicator"
	"tramxa/appliance/reporting/report"
)

// MaxYears is the number of past years that have summaries.
const MaxYears = 20

// A Period is a form and its months. An empty Form is the usual one for the months, or else 01-DSX.
type Period struct {
	Form string
	report.Months
}

// Periods returns the reports in the summary of a month: the month, the year to date, and the quarter and
// year that it ends. The last month of a register or province also has those of the unfinished quarter and year.
func Periods(month population.Period, last bool) []Period {
	quarter, year := report.QuarterOf(month), report.YearOf(month)
	list := []Period{{report.Form01DSX, report.Months{From: month, To: month}}}
	if month != year.From {
		list = append(list, Period{report.Form01DSX, report.Months{From: year.From, To: month}})
	}
	if last || month == quarter.To {
		list = append(list, Period{"", quarter})
	}
	if last || month == year.To {
		list = append(list, Period{"", year}, Period{report.Overview, year})
	}
	return list
}

// HubPeriods is like [Periods] for the summaries that a hub sends. Those of June and September also have the
// year to date in the form that report.Months.TotalsForm names.
func HubPeriods(month population.Period, last bool) []Period {
	list := Periods(month, last)
	toDate := report.Months{From: report.YearOf(month).From, To: month}
	if form := toDate.TotalsForm(); form != toDate.Form() {
		list = append(list, Period{form, toDate})
	}
	return list
}

// Layout returns the layout of p among the built-in ones and adopted. An error wraps report.ErrLayout.
func (p Period) Layout(adopted []report.Layout) (report.Layout, error) {
	builtIn, err := report.Layouts()
	if err != nil {
		return report.Layout{}, err
	}
	all := slices.Concat(builtIn, adopted)
	l, err := report.LayoutInForce(all, cmp.Or(p.Form, p.Months.Form(), report.Form01DSX), p.To)
	if err != nil && p.Form == "" {
		return report.LayoutInForce(all, report.Form01DSX, p.To)
	}
	return l, err
}

// Find returns the report of a piece in a form for the months m, or nil.
func (b *Body) Find(form string, m report.Months, p Piece) *Report {
	for i := range b.Reports {
		if r := &b.Reports[i]; r.Form == form && r.From == m.From && r.To == m.To && r.Piece == p {
			return r
		}
	}
	return nil
}

// FindPaper returns the sum with paper reports in a form for the months m, or nil.
func (b *Body) FindPaper(form string, m report.Months) *PaperSum {
	for i := range b.Paper {
		if s := &b.Paper[i]; s.Form == form && s.From == m.From && s.To == m.To {
			return s
		}
	}
	return nil
}

// Options holds what a hub knows about a register. A station sets only Today.
type Options struct {
	Today    population.Date
	From, To population.Period // as in Station
	Layouts  []report.Layout   // those that any station has adopted
	// EndedOnly leaves out the current month's events and population. A receiver that also gets each new
	// person could otherwise learn that person's health data from the change in the totals.
	EndedOnly bool
	// Share returns the division of the register on a day.
	Share func(day population.Date) (Share, error)
	// Stamp changes whenever the results of Share may change for an unchanged register.
	Stamp string
}

// Through returns the last month that is counted, or 0 if there is no limit.
func (o *Options) Through() population.Period {
	if o.EndedOnly {
		return population.PeriodOf(o.Today).Prev()
	}
	return 0
}

// Pack returns the numbers of r as the report for the months m. If r ends earlier, its rows are incomplete.
func Pack(r *report.Report, m report.Months) report.Packed {
	if r.To < m.To {
		whole := *r
		whole.To, whole.Rows, whole.Signed, r = m.To, slices.Clone(r.Rows), nil, &whole
		for i := range r.Rows {
			r.Rows[i].Incomplete = !r.Rows[i].Blank
		}
	}
	return report.Pack(r)
}

// A counter counts the summaries of one register.
type counter struct {
	Options
	v           *register.View
	book        Book
	adopted     []report.Layout
	first, last population.Period // of the summaries
	share       Share             // of today
	series      map[string]indicator.Series
	events      map[population.Period]report.EventCounts
}

func newCounter(v *register.View, o Options) (*counter, error) {
	if o.Share == nil {
		o.Share = func(population.Date) (Share, error) { return Share{}, nil }
	}
	now := population.PeriodOf(o.Today)
	c := &counter{Options: o, v: v, book: Book{Station: v.Station(), Empty: v.Applied() == 0}, last: min(now, cmp.Or(o.To, now))}
	var errs [9]error
	c.book.Range, errs[0] = ReadRange(v)
	c.book.Span, errs[1] = coverage.SpanOf(v, o.Today)
	c.book.Methods, errs[2] = coverage.MethodsAtOpening(v)
	c.book.Areas, errs[3] = ReadAreas(v)
	c.adopted, errs[4] = AdoptedLayouts(v)
	c.events, errs[5] = report.MonthlyEventCounts(v)
	if c.share, errs[6] = o.Share(o.Today); errs[6] == nil {
		c.series, errs[7] = report.Series(v, now, c.share.Partition())
	}
	if !o.EndedOnly { // a hub sends the editions with its total
		c.book.Editions, errs[8] = ReadEditions(v)
	}
	if c.Layouts == nil {
		c.Layouts = c.adopted
	}
	c.first = min(c.last, cmp.Or(c.book.Span.First(), now), cmp.Or(c.book.First, now))
	for _, s := range c.series {
		c.first = min(c.first, s.First)
	}
	for m := range report.ReadCarriedTotals(v) {
		c.first = min(c.first, m.From)
	}
	c.first = max(c.first, o.From, population.MonthPeriod(now.Year()-MaxYears, 1))
	return c, errors.Join(errs[:]...)
}

// start returns the summary of a month without its reports and filing, which take longest to count.
func (c *counter) start(month population.Period) *Summary {
	book := c.book
	s := &Summary{Body: Body{Book: &book, Due: ReadDue(c.v, month)}}
	s.Key = (Key{book.Station, month})
	if month == c.last {
		s.Layouts = c.adopted
	} else {
		book.Closed, book.Span, book.Editions = min(book.Closed, month), book.Span.Clip(0, month), nil
	}
	book.Span = book.Span.Clip(0, c.Through())
	if month > cmp.Or(c.Through(), month) {
		return s
	}
	for _, commune := range append([]string{""}, c.share.Communes...) {
		if series, ok := c.series[commune]; ok && month >= series.First {
			s.Parts = append(s.Parts, Part{c.share.Piece(commune), series.At(month)})
		}
	}
	return s
}

// finish adds the reports and the filings to s.
func (c *counter) finish(s *Summary) error {
	for _, m := range Ending(s.Month) {
		f, err := ReadFiling(c.v, c.book.Range, c.book.Areas, c.events, m)
		if err != nil {
			return err
		}
		*s.FilingsOf(m) = []Filing{f}
	}
	if c.book.Empty {
		return nil
	}
	periods := Periods
	if c.EndedOnly { // a station's slow PC and connection are spared the reports that only the nation needs
		periods = HubPeriods
	}
	for _, p := range periods(s.Month, s.Month == c.last) {
		layout, err := p.Layout(c.Layouts)
		if err != nil {
			continue // the form did not exist yet
		}
		day := c.Today
		if p.To < population.PeriodOf(day) {
			day = p.To.Last()
		}
		share, err := c.Share(day)
		if err != nil {
			return err
		}
		if share.Stamp == "" {
			share.Communes = []string{""}
		}
		m := report.Months{From: max(p.From, c.From), To: min(p.To, cmp.Or(c.To, p.To))}
		counted := report.Months{From: m.From, To: min(m.To, cmp.Or(c.Through(), m.To))}
		for _, commune := range share.Communes {
			if counted.From > counted.To || s.Find(layout.Form, m, share.Piece(commune)) != nil {
				continue
			}
			r, err := CountReport(c.v, layout, counted, share, commune)
			if err != nil {
				return err
			}
			packed := Report{Piece: share.Piece(commune), Packed: Pack(r, m)}
			if report.CarriedTotalsComplete(c.v, layout, m) {
				packed.Carried = append(packed.Carried, s.Station)
			}
			s.Reports = append(s.Reports, packed)
		}
	}
	return c.v.Err()
}

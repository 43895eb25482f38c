package submissions

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"slices"

	"tramxa/appliance/journal"
	"tramxa/appliance/population"
	"tramxa/appliance/reporting/coverage"
	"tramxa/appliance/reporting/report"
	"tramxa/replication/province/borders"
)

// Query selects the form, months and communes to aggregate.
type Query struct {
	Form     string // "" selects the form for the period, or else 01-DSX
	Months   report.Months
	Communes []string        // codes; none: all
	Borders  population.Date // date of the borders; zero for the last day of Months
	NoPaper  bool            // sum only the stations
	Editions bool            // above the province: add the provinces' signed editions where they exist
}

// Sum is a report aggregated over several communes. Its reports are shared and must not be modified.
type Sum struct {
	*report.Report        // with a Cover
	Lines          []Line `json:"-"` // by code
}

// A Line is the share of one commune, province or region in an aggregated report.
type Line struct {
	borders.Commune
	Complete bool              // its books have closed all months
	Reported bool              // it is Complete, or paper supplies the rest
	Paper    bool              // some of its figures come from paper reports
	Closed   bool              // all its registers have closed the period, even if they lack its first months
	First    population.Period // the first month of its earliest register; 0 if none had opened by the end of the period
	Signed   []journal.Station // stations whose signed figures were used
	Report   *report.Report    // nil if the commune has sent nothing

	LacksMainRows bool            // it would be Reported, but its forms leave births or population blank
	Doubted       bool            // see Doubt
	Unconfirmed   bool            // see Row.Unconfirmed
	Communes      coverage.Counts // of a province or region

	Edition     int  // with Query.Editions: the number of the province's edition; 0 if it has none
	Provisional bool // with Query.Editions: some of its figures are a hub's live sum

	editions editionState
}

// Known returns the line's row with the given ID, or nil if its value is unknown.
func (l Line) Known(id string) *report.Row {
	if l.Report != nil {
		if row, ok := l.Report.Total(id); ok {
			return &row
		}
	}
	return nil
}

// SenderName is the name of the provincial office shown on reminders and aggregate reports.
const SenderName = "Chi cục Dân số"

// WriteXLSX writes the aggregated report as a spreadsheet with a column for each commune.
func (s *Sum) WriteXLSX(w io.Writer) error { return s.Report.WriteXLSX(w, s.Columns()...) }

// Columns returns the report of each commune, under a heading that says whether it is complete.
func (s *Sum) Columns() (beside []report.ComparisonColumn) {
	for _, l := range s.Lines {
		c := report.ComparisonColumn{Head: l.Code + " " + l.Title(), Report: l.Report}
		if l.Paper && l.Reported {
			c.Head += " (báo cáo giấy)"
		} else if l.Paper {
			c.Head += " (báo cáo giấy, chưa đủ)"
		} else if level := s.Cover.States.Level; level != coverage.Province && s.Cover.ByCommune[l.Code] == coverage.NotJoined {
			c.Head += " (" + level.Label(coverage.NotJoined).Vi + ")"
		} else if !l.Complete {
			c.Head += " (chưa đủ)"
		}
		if l.Provisional {
			c.Head += " (tạm tính)"
		} else if l.Edition > 0 {
			c.Head += fmt.Sprintf(" (bản ký lần %d)", l.Edition)
		}
		if l.Unconfirmed {
			c.Head += " (tỉnh chưa xác nhận)"
		}
		if l.EditionDue() {
			c.Head += " (cần phát hành lại)"
		}
		beside = append(beside, c)
	}
	return beside
}

// Aggregate sums a report form over the parts of a territory. It uses a station's signed figures where
// they exist, and the count of its register otherwise or if the register spans several communes. Paper reports
// supply what the registers lack.
// Errors caused by the query wrap ErrCommune, report.ErrOptions or report.ErrLayout.
func Aggregate(ctx context.Context, s Source, q Query) (sum *Sum, err error) {
	err = s.View(ctx, func(v View) error {
		sum, err = Official(ctx, v, q)
		return err
	})
	return sum, err
}

// Official is like [Aggregate] for a caller that has a View. The rows of the result are the official totals,
// which include carried totals and paper reports. Its balance counts only books.
func Official(ctx context.Context, v View, q Query) (*Sum, error) {
	if m := q.Months; m.From == 0 || !m.To.Valid() || m.To < m.From {
		return nil, fmt.Errorf("%w: a valid range of months is required", report.ErrOptions)
	}
	return v.aggregate(ctx, q)
}

// Totals is like [Official], but chooses the form by [report.Months.TotalsForm]. It falls back to the usual
// form, because the summaries of districts and older hubs hold no other, and before 2026 only paper has it.
func Totals(ctx context.Context, v View, q Query) (*Sum, error) {
	if q.Form = q.Months.TotalsForm(); q.Form != q.Months.Form() {
		sum, err := Official(ctx, v, q)
		if !errors.Is(err, ErrNotSummarized) && !errors.Is(err, report.ErrLayout) {
			return sum, err
		}
	}
	q.Form = ""
	return Official(ctx, v, q)
}

func (v communeView) aggregate(ctx context.Context, q Query) (*Sum, error) {
	c, err := v.prepare(q)
	if err != nil {
		return nil, err
	}
	if _, err := report.Empty(c.layout, c.months); err != nil { // validates the months
		return nil, err
	}
	var paper paperLines
	if !q.NoPaper {
		if paper, err = v.paper(c); err != nil {
			return nil, err
		}
	}
	sum, err := c.sum(ctx, q.Communes, paper)
	if err != nil {
		return nil, err
	}
	for i, l := range sum.Lines {
		for _, k := range c.books[l.Code] {
			if !slices.Contains(l.Signed, k.Station) {
				continue
			}
			e, err := v.editions(k)
			if err != nil {
				return nil, err
			}
			sum.Lines[i].editions.add(e, k.months)
		}
	}
	sum.noteEditions()
	return sum, nil
}

// aggregator computes one form for a range of months within one set of borders.
type aggregator struct {
	v          communeView
	land       *borders.Map
	months     report.Months
	layout     report.Layout
	books      map[string][]source
	carried    []journal.Station // see carryIn
	ownBorders bool              // the query names the day of the borders

	blank   *report.Report // see blankPart
	counted map[countKey]*report.Report
}

type countKey struct {
	station journal.Station
	code    string
	months  report.Months
}

// prepare selects the newest layout that any station has adopted, so that stations without the latest
// circular do not hold back the sum.
func (v communeView) prepare(q Query) (*aggregator, error) {
	layout, err := v.layoutOf(q)
	if err != nil {
		return nil, err
	}
	c := &aggregator{v: v, months: q.Months, layout: layout, ownBorders: !q.Borders.IsZero()}
	if err := v.checkQuery(c); err != nil {
		return nil, err
	}
	return c, c.findBooks(cmp.Or(q.Borders, q.Months.To.Last()))
}

// findBooks finds the registers of each commune within the borders of day.
func (c *aggregator) findBooks(day population.Date) (err error) {
	if c.land, err = c.v.Map(day); err != nil {
		return err
	}
	if c.books, err = c.v.sourcesOf(c.land, c.months); err != nil {
		return err
	}
	return c.carryIn()
}

// carryIn treats a register that began during the period as covering all of it, if totals carried over
// from earlier reports supply the missing months.
func (c *aggregator) carryIn() error {
	if c.layout.Form == report.Overview { // its readers use the balance, which has no carried totals
		return nil
	}
	for _, commune := range c.land.Communes {
		books := c.books[commune.Code]
		for i, k := range books {
			if k.Begun(k.months.From) || !k.Begun(k.months.To) {
				continue
			}
			all, err := c.v.carried(c, k)
			if err != nil {
				return err
			}
			if all {
				books[i].First, c.carried = k.months.From, append(c.carried, k.Station)
			}
		}
	}
	return nil
}

// sum adds up the reports of the communes that codes choose, from their stations and from paper.
func (c *aggregator) sum(ctx context.Context, codes []string, paper paperLines) (*Sum, error) {
	states, err := c.v.statesOf(c.land, c.books)
	if err := cmp.Or(checkCodes(c.land, codes), err); err != nil {
		return nil, err
	}
	notePaper(states, paper)
	sum := &Sum{Report: report.Missing(c.layout, c.months)}
	var all []*report.Report
	signed, received := 0, 0
	for i, commune := range c.land.Communes {
		if !isChosen(codes, commune.Code) {
			continue
		}
		l := Line{Commune: commune, Complete: complete(c.books[commune.Code]), Unconfirmed: states[i].Unconfirmed}
		l.Doubted = states[i].Doubted
		l.First, l.Closed = reportedMonths(c.books[commune.Code])
		parts, missing, err := c.parts(commune.Code)
		if line, ok := paper[commune.Code]; ok && err == nil {
			parts, err = c.withPaper(parts, commune.Code, line)
			l.Paper = true
			l.Complete = l.Complete && line.Complete
			l.LacksMainRows = line.LacksMainRows
			signed++ // the commune has signed its forms
		}
		if err == nil && len(parts) > missing {
			l.Report, err = report.RollUp(parts)
		}
		if err := cmp.Or(err, ctx.Err()); err != nil {
			return nil, err
		}
		partialBooks := l.Report != nil && !l.Paper && states[i].State == coverage.Partial
		if partialBooks && !slices.ContainsFunc(c.books[commune.Code], source.hasReported) {
			l.Report.BlankEvents(c.layout)
		}
		if missing > 0 && l.Complete { // a summary is still under way
			l.Complete, states[i].State = false, coverage.Partial
		}
		l.Reported = states[i].reported()
		for _, p := range parts {
			if p.Signed != nil {
				l.Signed = append(l.Signed, p.Station)
			} else if l.Paper && p.Station != 0 && p.NoData && missing == 0 {
				received-- // the book opened later, so it has nothing to sign
			}
		}
		all = append(all, parts...)
		sum.Lines = append(sum.Lines, l)
		signed += len(l.Signed)
		received += len(parts) - missing
	}
	if len(all) > 0 {
		var err error
		if sum.Report, err = report.RollUp(all); err != nil {
			return nil, err
		}
	}
	for _, l := range sum.Lines {
		if l.Report == nil { // its stations must not be listed with zeros
			sum.Parts = slices.DeleteFunc(sum.Parts, func(p report.StationSummary) bool { return p.Unit == l.Code })
		}
	}
	sum.Cover = new(coverOf(c.v.level(), c.land, states, codes))
	sum.Cover.Basis = coverage.BasisOf(signed, received)
	return sum, nil
}

// reportedMonths returns the values of Line.First and Line.Closed for a commune's registers.
func reportedMonths(books []source) (first population.Period, closed bool) {
	closed = len(books) > 0
	for _, k := range books {
		if k.Begun(k.months.To) {
			first = min(cmp.Or(first, k.First), k.First)
		}
		closed = closed && k.Begun(k.months.To) && k.Closed >= k.months.To
	}
	return first, closed
}

// parts returns the reports of a commune's non-empty registers. Those that are missing are blank.
func (c *aggregator) parts(code string) (list []*report.Report, missing int, _ error) {
	for _, k := range c.books[code] {
		if k.Empty {
			continue
		}
		r, err := c.count(k, code)
		if err != nil {
			return nil, 0, fmt.Errorf("station %d: %w", k.Station, err)
		}
		if r == nil {
			r, missing = report.Missing(c.layout, c.months), missing+1
			r.Station, r.Unit = k.Station, code
		}
		if k.lacksFirstMonths() {
			r = c.withoutFirstMonths(r)
		}
		list = append(list, r)
	}
	return list, missing, nil
}

// count returns the report of a register's households in one commune, or nil if it has none. Each row of a
// commune on paper asks for the same reports, and a Publisher bypasses the hub's cache.
func (c *aggregator) count(k source, code string) (*report.Report, error) {
	key := countKey{k.Station, code, k.months}
	if r, ok := c.counted[key]; ok || k.Empty {
		return r, nil
	}
	r, err := c.v.report(c, k, code)
	if err != nil {
		return nil, err
	}
	if c.counted == nil {
		c.counted = make(map[countKey]*report.Report)
	}
	c.counted[key] = r
	return r, nil
}

// adapt prepares a register's report for the sum of a commune, and returns it.
func (c *aggregator) adapt(r *report.Report, k source, code string) *report.Report {
	if k.months != c.months {
		r.ExtendTo(c.layout, c.months)
	}
	r.Station, r.Unit, r.Hamlets = k.Station, code, nil
	return r
}

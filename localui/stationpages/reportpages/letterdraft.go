package reportpages

import (
	"cmp"
	"errors"
	"strings"

	"tramxa/appliance/register"
	"tramxa/appliance/reporting/coverage"
	"tramxa/appliance/reporting/report"
	"tramxa/localui/reports"
)

// draftOf drafts the letter for a report, comparing it with the previous period, the previous year and the targets.
func (s *Pages) draftOf(book *register.View, now *report.Report) ([]reports.Section, error) {
	m := report.Months{From: now.From, To: now.To}
	before, err1 := report.Read(book, report.Options{From: m.Step(-1).From, To: m.Step(-1).To, Layout: now.Form})
	if errors.Is(err1, report.ErrLayout) { // the previous period had no such form
		before, err1 = nil, nil
	}
	year, err2 := report.PreviousYear(book, now)
	span, err3 := coverage.SpanOf(book, s.Today())
	if err := cmp.Or(err1, err2, err3); err != nil {
		return nil, err
	}
	// The rows mark the months before the book opened, but not those that it skipped.
	skipped := func(r *report.Report) bool {
		return !r.NoData && span.State(max(r.From, span.First()), r.To) == coverage.Partial
	}
	d := reports.LetterData{Now: now, Before: before, Year: year, Unfinished: skipped(now) || m.To >= s.ThisMonth() && !book.PeriodClosed(m.To)}
	if before != nil && before.PartOfCommune != now.PartOfCommune {
		d.Before = nil
	}
	if year != nil {
		since, err := report.Compute(book, report.Options{From: year.To + 1, To: m.To, Layout: now.Layout})
		if err != nil {
			return nil, err
		}
		grew := !since.OpensBook() && reports.Grew(since.Line("registered").Total, since.Line("end").Total)
		if grew || year.PartOfCommune != now.PartOfCommune || skipped(year) {
			d.Year = nil
		}
	}
	_, goals, err := targetsSet(book, report.YearOf(m.To), "")
	if err != nil || len(goals) == 0 {
		return reports.DraftLetter(d), err
	}
	january := report.YearOf(m.To).From
	d.TargetsTo = max(january, min(m.To, s.ThisMonth()))
	reached, err := report.Compute(book, report.Options{From: january, To: d.TargetsTo, Layout: report.Targets})
	if err != nil {
		return nil, err
	}
	lacksMonths := skipped(reached) || january > s.ThisMonth()
	for _, row := range reached.Rows {
		if goal, ok := goals[row.Code]; ok {
			// A stock is no lower bound, because a missing month may reduce it.
			row.Incomplete = row.Incomplete || lacksMonths && !strings.HasPrefix(row.Formula, "stock(")
			d.Targets = append(d.Targets, reports.Target{Name: row.Vi, Reached: row, Goal: int(goal)})
		}
	}
	return reports.DraftLetter(d), nil
}

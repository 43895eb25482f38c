package pagekit

import (
	"errors"
	"net/url"
	"strings"

	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/appliance/registrar"
	"tramxa/appliance/reporting/circular"
	"tramxa/appliance/reporting/report"
	"tramxa/localui"
	"tramxa/localui/reports"
)

// A Deadline says when a month's report is due. The template "deadline" displays it.
type Deadline struct {
	Month   population.Period
	Due     population.Date // zero if no report is expected: the month is closed or before the book's first
	Overdue bool            // Due has passed; false while the clock is not trusted
}

// WorkingMonth returns the month that the home page, the slips and the reports open on: the
// oldest that is still to be signed. It follows the book and not the clock, so it is in the future
// if the clock is behind. For an empty book it is the current month, without a due date.
func (s *Station) WorkingMonth(book *register.View) Deadline {
	month := firstUnsigned(book)
	if month == 0 {
		month = s.ThisMonth()
	}
	return s.DeadlineOf(book, month)
}

// DeadlineOf returns the deadline of a month's report.
func (s *Station) DeadlineOf(book *register.View, month population.Period) Deadline {
	if first := firstUnsigned(book); first == 0 || month < first {
		return Deadline{Month: month}
	}
	due, status := circular.ReportSettingsOf(book, month).Due(month, s.Calendar()), s.Status()
	return Deadline{month, due, status.Trusted && status.Today.Days() > due.Days()}
}

// firstUnsigned returns the first open month that has a report form, or 0 if the book is empty.
func firstUnsigned(book *register.View) population.Period {
	month := registrar.FirstOpenPeriod(book)
	if month == 0 {
		return 0
	}
	layouts, _ := report.Layouts() // the report's own page shows the error
	var first population.Period
	for _, l := range layouts {
		if l.Form == report.Form01DSX && (first == 0 || l.From < first) {
			first = l.From
		}
	}
	return max(month, first)
}

// HamletScope precedes a hamlet's name in the query parameter "diaban", which otherwise holds an area's
// id.
const HamletScope = "thon:"

// ReportOptions parses the months, form and scope of a report from a query.
func (s *Station) ReportOptions(q url.Values) (report.Options, error) {
	m, err := reports.MonthsFromQuery(q, s.ThisMonth())
	if err != nil {
		return report.Options{}, errors.Join(localui.ErrNotFound, err)
	}
	o := report.Options{From: m.From, To: m.To, Layout: m.Form()}
	if form := q.Get("mau"); form == report.Overview || report.IsForm(form) {
		o.Layout = form
	}
	if id, hamlet := strings.CutPrefix(q.Get("diaban"), HamletScope); hamlet {
		o.Scope.Hamlet = id
	} else if id != "" {
		area, err := population.ParseID(id)
		if err != nil {
			return o, localui.ErrNotFound
		}
		o.Scope.Area = area
	}
	return o, nil
}

// ClosesMonth reports whether signing the report for m also closes a month.
func ClosesMonth(book *register.View, m report.Months) bool {
	return m.From == m.To && !book.PeriodClosed(m.To)
}

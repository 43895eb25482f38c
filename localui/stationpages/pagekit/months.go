package pagekit

import (
	"errors"
	"net/url"
	"strconv"
	"strings"

	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/appliance/registrar"
	"tramxa/appliance/reporting/circular"
	"tramxa/appliance/reporting/report"
	"tramxa/localui"
	"tramxa/localui/reports"
)

// A Deadline says when a report is due. The template "deadline" displays it.
type Deadline struct {
	Month   population.Period // 0 for a quarter or year
	Due     population.Date   // zero if the station does not owe the report
	Overdue bool              // Due has passed; false while the clock is not trusted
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
	return s.ReportDeadline(book, report.Months{From: month, To: month})
}

// ReportDeadline returns the deadline of the report of a month, quarter or year.
func (s *Station) ReportDeadline(book *register.View, m report.Months) (d Deadline) {
	if m.From == m.To {
		d.Month = m.To
	}
	if s.Owes(book, m) {
		status := s.Status()
		d.Due = circular.ReportSettingsOf(book, m.To).DueOf(m, s.Province.ProvinceCalendar())
		d.Overdue = status.Trusted && status.Today.Days() > d.Due.Days()
	}
	return d
}

// Owes reports whether the station has yet to close the month m, or to sign the quarter or year m.
// It owes no report that has no form or that ended before the book opened.
func (s *Station) Owes(book *register.View, m report.Months) bool {
	if m.From == m.To {
		first := firstUnsigned(book)
		return first != 0 && m.To >= first
	}
	opening := book.Opening()
	if m.Form() == "" || opening.Period == 0 || report.ReportedBeforeOpening(opening, m) || !s.CanRecord(population.KindReportSigned) {
		return false
	}
	_, err := report.LayoutOf(book, m)
	return err == nil && report.SignedReport(book, m.Form(), m) == nil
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

// ReportOptions parses the months, form, edition and scope of a report from a query.
func (s *Station) ReportOptions(q url.Values) (report.Options, error) {
	m, err := reports.MonthsFromQuery(q, s.ThisMonth())
	if err != nil {
		return report.Options{}, errors.Join(localui.ErrNotFound, err)
	}
	o := report.Options{From: m.From, To: m.To, Layout: m.Form()}
	if form := q.Get("mau"); form == report.Overview || report.IsForm(form) {
		o.Layout = form
	}
	if q.Has("lan") {
		if o.Issue, err = strconv.Atoi(q.Get("lan")); err != nil {
			return o, localui.ErrNotFound
		}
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

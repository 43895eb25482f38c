package pagekit

import (
	"errors"
	"net/url"
	"strings"

	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/appliance/reporting/report"
	"tramxa/localui"
	"tramxa/localui/reports"
)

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

package stationpages

import (
	"net/url"
	"strings"

	"tramxa/appliance/reporting/query"
	"tramxa/appliance/reporting/report"
	"tramxa/localui"
	"tramxa/localui/dashboard"
	"tramxa/localui/guide"
	"tramxa/localui/pagesearch"
	"tramxa/localui/querypages"
	"tramxa/localui/stationpages/pagekit"
)

// withPeriod returns page for the period of a search. Its section names the period, or says that the page ignores it.
func (s *station) withPeriod(v *localui.Visit, page pagesearch.Page, p query.Period) pagesearch.Page {
	showsNoData := strings.HasPrefix(page.Href, "/ghi/") || strings.HasPrefix(page.Href, guide.Station.URL("/"))
	if p.Words == "" || showsNoData {
		return page
	}
	u, err := url.Parse(page.Href)
	if err != nil || p.When == "" || !s.setPeriod(u, p) {
		page.Section = v.Text("asklist.ignored", "words", p.Words)
		return page
	}
	page.Href = u.String()
	name := v.PeriodName(report.Months{From: p.From, To: p.To})
	switch {
	case u.Path == reportsPath:
		page.Label = v.Text("search.report", "period", strings.ToLower(name))
	case !p.Day.IsZero():
		page.Section = v.Date(p.Day)
	default:
		page.Section = name
	}
	return page
}

// setPeriod puts p into the query of u, and reports whether the page at u can show that period.
func (s *station) setPeriod(u *url.URL, p query.Period) bool {
	params, months, now := u.Query(), report.Months{From: p.From, To: p.To}, s.ThisMonth()
	begun := p.From <= now && p.Day.IsZero()
	switch {
	case u.Path == querypages.Path || u.Path == querypages.ListPath:
		q, err := query.Parse(params)
		if err != nil || !followsPeriod(q, p) {
			return false
		}
		q.When = p.When
		u.RawQuery = q.Encode()
		_, _, err = q.Months(s.Today())
		return err == nil
	case u.Path == agencyListsPath && !p.Day.IsZero():
		params.Set("ngay", p.Day.Vi())
	case u.Path == agencyListsPath && months == report.YearOf(p.From):
		if months != report.YearOf(now) {
			params.Set("ngay", p.To.Last().Vi())
		}
	case u.Path == pagekit.PayPath && begun:
		params.Set("tu", p.From.String())
		params.Set("den", p.To.String())
	case u.Path == "/bien-dong" && begun && p.From == p.To:
		params.Set("ky", months.String())
	case u.Path == pagekit.SheetPath && p.From != p.To && months != report.YearOf(p.From): // a sheet has a month and its year so far
		return false
	case begun && (strings.HasPrefix(u.Path, dashboard.Path) || u.Path == reportsPath || u.Path == pagekit.SheetPath):
		params.Set("ky", months.String())
	default:
		return false
	}
	u.RawQuery = params.Encode()
	return true
}

// followsPeriod reports whether q keeps the meaning of its title in p. A saved question about a time of its own does not.
func followsPeriod(q query.Question, p query.Period) bool {
	return q.When == "" || q.When == "this-year" || q.When == query.Campaign && !p.Day.IsZero()
}

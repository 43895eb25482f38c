// Package editionpages has the pages on which a province or the nation signs its reports and lists their editions.
// Package hubpages adds them to its site, and shows an edition on the page of the sum.
package editionpages

import (
	"embed"
	"net/http"
	"net/url"
	"strconv"

	"tramxa/appliance/population"
	"tramxa/appliance/reporting/report"
	"tramxa/localui"
	"tramxa/replication/province/editions"
	"tramxa/replication/province/staff"
	"tramxa/replication/province/submissions"
)

//go:embed templates/*.html locale
var pageFiles embed.FS

func init() { localui.RegisterTemplates(pageFiles) }

// The URL paths of the sum, the signing and the list of editions.
const (
	SumPath  = "/tong-hop"
	SignPath = SumPath + "/ky"
	ListPath = SumPath + "/da-ky"
)

// Param is the query parameter that selects editions. Its value is an edition's number, or Latest.
const (
	Param  = "ban"
	Latest = "ky"
)

// Pages serves the pages on the site of a hub or of the nation.
type Pages struct {
	Site   *localui.Site
	Office func(*http.Request) (editions.Office, error)
	Actor  func(*http.Request, *localui.Visit) staff.Actor
	May    func(*localui.Visit, staff.Permission) bool

	FirstMonth population.Period // the earliest on offer
}

// Register adds the pages with handle, which must admit only users with the given permission.
func (p *Pages) Register(handle func(pattern string, need staff.Permission, page localui.Handler)) {
	handle("GET "+ListPath, staff.SeeOperations, p.list)
	handle("GET "+SignPath, staff.SignReports, p.sign)
	handle("POST "+SignPath, staff.SignReports, p.sign)
}

// Href returns the URL of the page that shows an edition of m, which may be editions.Latest.
func Href(m report.Months, number int) string {
	q := url.Values{"ky": {m.String()}, Param: {Latest}}
	if number != editions.Latest {
		q.Set(Param, strconv.Itoa(number))
	}
	return SumPath + "?" + q.Encode()
}

func signHref(m report.Months) string { return SignPath + "?ky=" + m.String() }

// A listedPeriod is a signed period on the list.
type listedPeriod struct {
	*editions.Status
	Name, SignHref string
	Links          []listedEdition
}

type listedEdition struct {
	editions.Edition
	Href string
}

type listBody struct {
	Periods []listedPeriod
	SumHref string
}

// list shows a year's editions, and the periods that need a new one.
func (p *Pages) list(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	o, err := p.Office(r)
	if err != nil {
		return err
	}
	due := submissions.DueMonth(o.Now())
	year := report.YearOf(due)
	if text := r.URL.Query().Get("nam"); text != "" {
		if year, err = report.ParseMonths(text); err != nil || year != report.YearOf(year.To) {
			return localui.ErrNotFound
		}
	}
	statuses, err := o.Statuses(r.Context(), year)
	if err != nil {
		return err
	}
	last := min(due, year.To)
	b := listBody{SumHref: Href(report.Months{From: last, To: last}, editions.Latest)}
	for _, s := range statuses {
		l := listedPeriod{Status: s, Name: v.PeriodName(s.Months)}
		if s.Due() && p.May(v, staff.SignReports) {
			l.SignHref = signHref(s.Months)
		}
		for _, e := range s.Editions {
			l.Links = append(l.Links, listedEdition{e, Href(e.Months, e.Number)})
		}
		b.Periods = append(b.Periods, l)
	}
	v.OfferPeriods(localui.PeriodChoice{Path: ListPath, Kinds: localui.Years, Shown: year, First: p.FirstMonth, Last: due})
	return p.Site.Show(w, v, http.StatusOK, "edition-list", v.Text("edition.list"), b)
}

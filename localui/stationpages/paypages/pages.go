// Package paypages serves the collaborators' pay: the list, its files, and the forms for the values that it needs.
package paypages

import (
	"cmp"
	"embed"
	"errors"
	"net/http"
	"net/url"
	"slices"
	"strconv"

	"tramxa/appliance/access"
	"tramxa/appliance/lib/smallsort"
	"tramxa/appliance/population"
	"tramxa/appliance/reporting/pay"
	"tramxa/appliance/reporting/report"
	"tramxa/localui"
	"tramxa/localui/stationpages/pagekit"
)

//go:embed templates/*.html locale
var files embed.FS

func init() { localui.RegisterTemplates(files) }

const (
	valuesPath = pagekit.PayPath + "/muc"
	personPath = pagekit.PayPath + "/nguoi/"
)

// Pages holds the dependencies of the handlers.
type Pages struct{ *pagekit.Station }

// Routes registers the handlers.
func (s *Pages) Routes() {
	s.Handle("GET "+pagekit.PayPath, access.WholeBook, s.listPage)
	s.Handle("GET "+pagekit.PayPath+".pdf", access.WholeBook, s.pdfFile)
	s.Handle("GET "+pagekit.PayPath+".xlsx", access.WholeBook, s.xlsxFile)
	s.Handle("GET "+valuesPath, access.WholeBook, s.valuesPage)
	s.Handle("POST "+valuesPath, access.Write, s.valuesPost)
	s.Handle("GET "+personPath+"{so}", access.WholeBook, s.personPage)
	s.Handle("POST "+personPath+"{so}", access.Write, s.personPost)
}

// partWords holds the values of the query parameter phan.
var partWords = []string{pay.Earned: "", pay.Old: "muc-cu", pay.Arrears: "chenh-lech"}

// parseMonth parses a month such as 7/2026, or its first day. It returns 0 for other text.
func parseMonth(s string) population.Period {
	d, err := population.ParseViDate(s)
	if err != nil || d.Day > 1 {
		return 0
	}
	return population.PeriodOf(d)
}

// request returns the list that r's query asks for, by default that of last month.
func (s *Pages) request(r *http.Request) pay.Request {
	return parseRequest(r.URL.Query(), s.ThisMonth().Prev())
}

// parseRequest returns the list that q asks for, by default that of month. Invalid months are 0, which
// pay.Compute refuses.
func parseRequest(q url.Values, month population.Period) pay.Request {
	r := pay.Request{Part: pay.Part(max(0, slices.Index(partWords, q.Get("phan"))))}
	if from := cmp.Or(q.Get("tu"), q.Get("den")); from != "" {
		r.Months = report.Months{From: parseMonth(from), To: parseMonth(cmp.Or(q.Get("den"), from))}
	} else {
		r.Months, _ = report.ParseMonths(cmp.Or(q.Get("ky"), month.String()))
	}
	return r
}

// href returns the address of the page at path for a request.
func href(path string, r pay.Request) string {
	q := url.Values{"tu": {r.Months.From.String()}, "den": {r.Months.To.String()}}
	if r.Part != pay.Earned {
		q.Set("phan", partWords[r.Part])
	}
	return path + "?" + q.Encode()
}

func personHref(number uint32, r pay.Request) string {
	return href(personPath+strconv.FormatUint(uint64(number), 10), r)
}

// compute returns a list with its rows in the order of their first hamlets and their names.
func (s *Pages) compute(r *http.Request, v *localui.Visit, request pay.Request) (*pay.List, error) {
	list, err := pay.Compute(r.Context(), s.Actions(v), v.Caller(), request)
	if errors.Is(err, pay.ErrMonths) {
		return nil, errors.Join(localui.ErrBadInput, err)
	}
	if err != nil {
		return nil, err
	}
	keys := make(map[uint32]string)
	for _, row := range list.Rows {
		keys[row.Collaborator.Number] = localui.SortKey(hamletNames(row.Months...)) + "\x00" + localui.NameSortKey(row.Collaborator.Name)
	}
	smallsort.StableFunc(list.Rows, func(a, b pay.Row) int {
		return cmp.Compare(keys[a.Collaborator.Number], keys[b.Collaborator.Number])
	})
	return list, nil
}

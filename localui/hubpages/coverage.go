package hubpages

import (
	"cmp"
	"context"
	"net/http"
	"net/url"

	"tramxa/appliance/lib/smallsort"
	"tramxa/appliance/reporting/coverage"
	"tramxa/appliance/reporting/report"
	"tramxa/localui"
	"tramxa/localui/dashboard"
	"tramxa/replication/province/borders"
	"tramxa/replication/province/submissions"
)

// coverageBody is the template data of the list of communes by coverage state.
type coverageBody struct {
	Banner, Months string
	Groups         []coverageGroup
	Provinces      bool // the parts are provinces or regions

	scope selection
}

// PartHref returns the link from a province or region to the coverage of its own parts or, if the user
// may not see those, to its statistics.
func (b coverageBody) PartHref(code string) string {
	page := dashboard.CoveragePath
	if b.scope.partScope(code) == "" {
		page = dashboard.Path
	}
	return b.scope.partHref(page, url.Values{"ky": {b.Months}}, "noi", code)
}

type coverageGroup struct {
	State    coverage.State
	Label    string
	About    string
	Communes []submissions.CommuneCoverage
}

// coverageGroups lists the page's sections in order, with the locale keys of their explanations.
var coverageGroups = []coverageGroup{
	{State: coverage.Partial, About: "coverage.about.partial"},
	{State: coverage.Open, About: "coverage.about.open"},
	{State: coverage.Closed, About: "coverage.about.closed"},
	{State: coverage.NotJoined, About: "coverage.about.not_joined"},
}

// coveragePage lists the communes by their coverage of a period, by default the month that is due.
func (h *hubPages) coveragePage(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	m, err1 := report.ParseMonths(cmp.Or(r.FormValue("ky"), h.dueMonth().String()))
	day, err2 := borders.ParseDay(cmp.Or(r.FormValue("dia-gioi"), submissions.VietnamDate(h.o.Now()).String()))
	if err1 != nil || err2 != nil {
		return localui.ErrNotFound
	}
	scope := selectionOf(r.Context())
	list, err := submissions.ReadCoverage(r.Context(), scope.Source, m, day)
	if err != nil {
		return err
	}
	smallsort.Func(list, func(a, b submissions.CommuneCoverage) int {
		return cmp.Compare(localui.SortKey(a.Name), localui.SortKey(b.Name))
	})
	b := coverageBody{Months: m.String(), Provinces: scope.Level.OfProvinces(), scope: scope}
	counts := coverage.Counts{Level: scope.Level}
	for _, g := range coverageGroups {
		g.Label, g.About = scope.Level.Label(g.State).In(v.Lang), v.Text(g.About)
		for _, c := range list {
			if c.State == g.State {
				g.Communes = append(g.Communes, c)
				counts.Add(g.State)
			}
		}
		if g.Communes != nil {
			b.Groups = append(b.Groups, g)
		}
	}
	b.Banner = counts.Banner().In(v.Lang) + " " + v.Text("sum.borders", "date", v.Date(day)) + " " + v.Text("coverage.books_only")
	v.OfferPeriods(localui.PeriodChoice{Path: dashboard.CoveragePath, Kept: keptParams(r.Form, "dia-gioi"), Kinds: formPeriods, Shown: m,
		First: firstMonth, Last: h.newestMonth()})
	return h.Show(w, v, http.StatusOK, "coverage", v.Text("coverage.title", "period", v.PeriodName(m)), b)
}

// concerns returns the dashboard's concerns about late reports and unmatched moves in the commune
// with the given code, or in all communes if it is "".
func (h *hubPages) concerns(ctx context.Context, v *localui.Visit, code string) (list []dashboard.Concern, err error) {
	scope := selectionOf(ctx)
	month := h.dueMonth()
	b, err := submissions.ReadBoard(ctx, scope.Source, report.Months{From: month, To: month}, h.o.Now())
	if err != nil {
		return nil, err
	}
	calls, unsigned := 0, 0
	var owed []submissions.Outstanding
	if code == "" {
		owed = b.Outstanding
	}
	for _, row := range b.Rows {
		if row.Code == code {
			owed = row.Outstanding
		}
		switch {
		case code != "" && row.Code != code: // another commune
		case row.NeedsCall():
			calls++
		case row.Exempt(), row.FiledOnPaper(): // needs no signed report
		case row.Running() && row.State != submissions.Signed:
			unsigned++
		}
	}
	if calls > 0 {
		list = append(list, dashboard.Concern{Urgency: dashboard.Overdue, Figure: v.Num(calls), Text: v.Text("concern.call", "period", v.Period(b.Month)),
			Action: v.Text("concern.call_action"), Href: "/?loc=call" + string(v.Scope.Query())})
	}
	if unsigned > 0 {
		list = append(list, dashboard.Concern{Urgency: dashboard.Incomplete, Figure: v.Num(unsigned), Text: v.Text("concern.unsigned", "period", v.Period(b.Month)),
			Action: v.Text("due.menu"), Href: v.Scope.Href("/")})
	}
	list = append(list, owedConcerns(v, owed)...)
	if h.o.Movers.Ledger == nil {
		return list, nil
	}
	if result := h.o.Movers.Ledger.Result(); result != nil {
		waiting, _ := result.List("waiting", code)
		doubts, _ := result.List("doubts", code)
		if n := len(waiting) + len(doubts); n > 0 {
			list = append(list, dashboard.Concern{Urgency: dashboard.Incomplete, Figure: v.Num(n), Text: v.Text("concern.movers"), Action: v.Text("menu.movers"), Href: moversPath})
		}
	}
	return list, nil
}

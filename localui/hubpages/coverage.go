package hubpages

import (
	"cmp"
	"context"
	"net/http"

	"tramxa/appliance/lib/smallsort"
	"tramxa/appliance/population"
	"tramxa/appliance/reporting/coverage"
	"tramxa/appliance/reporting/report"
	"tramxa/localui"
	"tramxa/localui/dashboard"
	"tramxa/localui/reports"
	"tramxa/replication/fsm"
	"tramxa/replication/province/borders"
	"tramxa/replication/province/submissions"
)

// coverageBody is the template data of the list of communes by coverage state.
type coverageBody struct {
	Title, Banner, Months string
	Groups                []coverageGroup
	Board                 bool // the user may open the board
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

func (h *hubPages) coveragePage(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	m, err1 := report.ParseMonths(cmp.Or(r.FormValue("ky"), submissions.DueMonth(h.o.Now()).String()))
	day, err2 := borders.ParseDay(cmp.Or(r.FormValue("dia-gioi"), submissions.VietnamDate(h.o.Now()).String()))
	if err1 != nil || err2 != nil {
		return localui.ErrNotFound
	}
	var list []submissions.CommuneCoverage
	err := h.o.Hub.View(func(view *fsm.View) error {
		land, err := borders.MapOn(h.o.Hub, view, day)
		if err == nil {
			list, err = submissions.ListCoverage(submissions.HubView(h.o.Hub, view), land, m)
		}
		return err
	})
	if err != nil {
		return err
	}
	smallsort.Func(list, func(a, b submissions.CommuneCoverage) int {
		return cmp.Compare(population.PlainNameKey(a.Name), population.PlainNameKey(b.Name))
	})
	b := coverageBody{Title: v.Text("coverage.title", "period", reports.PeriodName(v.Localizer, m)), Months: m.String(), Board: h.may(v, seeWork)}
	var counts coverage.Counts
	for _, g := range coverageGroups {
		g.Label, g.About = g.State.Label().In(v.Lang), v.Text(g.About)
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
	b.Banner = counts.Banner().In(v.Lang) + " " + v.Text("sum.borders", "date", v.Date(day))
	return h.Show(w, v, http.StatusOK, "coverage", b.Title, b)
}

// concerns returns the dashboard's concerns about late reports and unmatched moves in the commune
// with the given code, or in all communes if it is "".
func (h *hubPages) concerns(ctx context.Context, v *localui.Visit, code string) (list []dashboard.Concern, err error) {
	b, err := submissions.ReadBoard(ctx, submissions.FromHub(h.o.Hub), submissions.DueMonth(h.o.Now()), h.o.Now())
	if err != nil {
		return nil, err
	}
	calls, unsigned := 0, 0
	for _, row := range b.Rows {
		switch {
		case code != "" && row.Code != code:
		case row.NeedsCall():
			calls++
		case len(row.Stations) > 0 && row.State != submissions.Signed:
			unsigned++
		}
	}
	if calls > 0 {
		list = append(list, dashboard.Concern{Urgency: dashboard.Overdue, Figure: v.Num(calls), Text: v.Text("concern.call", "period", v.Period(b.Month)),
			Action: v.Text("concern.call_action"), Href: "/?loc=call"})
	}
	if unsigned > 0 {
		list = append(list, dashboard.Concern{Urgency: dashboard.Incomplete, Figure: v.Num(unsigned), Text: v.Text("concern.unsigned", "period", v.Period(b.Month), "date", v.Date(b.Due)),
			Action: v.Text("due.menu"), Href: "/"})
	}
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

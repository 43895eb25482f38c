package hubpages

import (
	"net/url"
	"slices"
	"strings"

	"tramxa/appliance/reporting/report"
	"tramxa/localui"
	"tramxa/localui/dashboard"
	"tramxa/replication/province/submissions"
)

// An owedGroup links to the boards of the reports that are outstanding for one reason.
type owedGroup struct {
	Class, Label string
	Links        []localui.Link
	More         int // number of reports without a link

	need   submissions.Need
	filter string // a key of dueFilters
}

// owedGroups is in order of urgency. Its labels are locale keys.
var owedGroups = []owedGroup{
	{need: submissions.NeedOverdue, Class: "bad", Label: "due.late", filter: "late"},
	{need: submissions.NeedEdition, Class: "warn", Label: "due.edition", filter: "edition"},
	{need: submissions.NeedSignature, Class: "info", Label: "due.to_sign"},
	{need: submissions.NeedUnknown, Class: "off", Label: "state.station.month.unknown", filter: "unknown"},
}

// maxRowLinks keeps a row short, since one correction can outdate every later report.
const maxRowLinks = 3

// groupOwed groups outstanding reports by their need. The links of a total give the number of communes.
func groupOwed(v *localui.Visit, list []submissions.Outstanding, total bool) (groups []owedGroup) {
	for _, g := range owedGroups {
		for _, o := range list {
			if o.Need != g.need {
				continue
			}
			if !total && len(g.Links) == maxRowLinks {
				g.More++
				continue
			}
			label := periodInText(v.Localizer, o.Months())
			if total {
				label = v.Text("due.owed_by", "period", label, "n", v.Num(o.Communes))
			}
			g.Links = append(g.Links, localui.Link{Href: boardHref(v, o.Period, g.filter), Label: label})
		}
		if g.Links != nil {
			g.Label = v.Text(g.Label)
			groups = append(groups, g)
		}
	}
	return groups
}

// otherPeriods returns the reports in list that are not the subject of b.
func otherPeriods(b *submissions.Board, list []submissions.Outstanding) []submissions.Outstanding {
	return slices.DeleteFunc(slices.Clone(list), func(o submissions.Outstanding) bool { return o.Period == b.Period })
}

// owedConcerns returns a concern for the oldest report of each need.
func owedConcerns(v *localui.Visit, owed []submissions.Outstanding) (list []dashboard.Concern) {
	for _, g := range owedGroups {
		i := slices.IndexFunc(owed, func(o submissions.Outstanding) bool { return o.Need == g.need })
		if i < 0 {
			continue
		}
		c := dashboard.Concern{Urgency: dashboard.Incomplete, Figure: v.Num(owed[i].Communes), Action: v.Text("due.menu"), Href: boardHref(v, owed[i].Period, g.filter),
			Text: v.Text("concern.owed", "need", strings.ToLower(v.Text(g.Label)), "period", periodInText(v.Localizer, owed[i].Months()))}
		if g.need == submissions.NeedOverdue {
			c.Urgency = dashboard.Overdue
		}
		list = append(list, c)
	}
	return list
}

func boardHref(v *localui.Visit, period, filter string) string {
	q := url.Values{"ky": {period}}
	if filter != "" {
		q.Set("loc", filter)
	}
	return "/?" + q.Encode() + string(v.Scope.Query())
}

// periodInText returns the name of a period for use within a sentence.
func periodInText(w localui.Localizer, m report.Months) string {
	return strings.ToLower(w.PeriodName(m))
}

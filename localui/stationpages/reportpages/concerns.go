package reportpages

import (
	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/appliance/reporting/coverage"
	"tramxa/localui"
	"tramxa/localui/dashboard"
	"tramxa/localui/querypages"
	"tramxa/localui/stationpages/pagekit"
)

// concernsOf returns the dashboard's concern about past months that are still open, if there are any.
func concernsOf(w localui.Localizer, span coverage.Span) []dashboard.Concern {
	first, now := max(span.Closed+1, span.First()), population.PeriodOf(span.Today)
	if span.First() == 0 || first >= now {
		return nil
	}
	c := dashboard.Concern{Urgency: dashboard.Unreported, Figure: w.Num(int(now - first)), Text: w.Text("atlas.concern_open", "month", first.Vi()),
		Action: w.Text("atlas.concern_open_action", "month", first.Vi()), Href: "/thang?ky=" + first.String()}
	return []dashboard.Concern{c}
}

// dutyConcerns returns the dashboard's concerns about due editions and about unsigned quarters and years.
func (s *Pages) dutyConcerns(w localui.Localizer, book *register.View) (list []dashboard.Concern) {
	d := s.Duties(book)
	if len(d.Due) > 0 {
		list = append(list, dashboard.Concern{Urgency: dashboard.Unreported, Figure: w.Num(len(d.Due)), Text: w.Text("reissue.concern"),
			Action: w.Text("close.again"), Href: pagekit.ReissuePath})
	}
	// While its months are open, the concern about them says what to do first.
	if len(d.Unsigned) > 0 && book.PeriodClosed(d.Unsigned[0].To) {
		m := d.Unsigned[0]
		due := s.ReportDeadline(book, m)
		c := dashboard.Concern{Urgency: dashboard.Unreported, Figure: w.Num(len(d.Unsigned)), Text: w.Text("close.concern", "date", w.Date(due.Due)),
			Action: w.Text("close.concern_action", "period", w.PeriodName(m)), Href: pagekit.ReportURL(m, "")}
		if due.Overdue {
			c.Urgency = dashboard.Overdue
		}
		list = append(list, c)
	}
	return list
}

// remediesFor returns the pages that list or take what an indicator lacks.
func remediesFor(v *localui.Visit) map[string]dashboard.Remedy {
	list := func(question string) dashboard.Remedy {
		return dashboard.Remedy{Key: "atlas.remedy_list", Href: querypages.ListPath + "?" + question, Question: true}
	}
	remedies := map[string]dashboard.Remedy{
		"elderly_share": list("age=unknown"),
		"sex_ratio":     list("sex=unknown"),
		"young_mothers": list("subject=events&event=birth&mother-age=unknown"),
		"third_births":  list("subject=events&event=birth&birth-order=unknown"),
	}
	if pagekit.MayWrite(v.User) {
		remedies["any_method"] = dashboard.Remedy{Key: "atlas.remedy_import", Href: pagekit.MethodListsPath}
	}
	return remedies
}

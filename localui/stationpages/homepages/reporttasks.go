package homepages

import (
	"slices"

	"tramxa/appliance/register"
	"tramxa/appliance/reporting/report"
	"tramxa/localui"
	"tramxa/localui/stationpages/pagekit"
	"tramxa/localui/stationpages/reportpages"
)

// sendStep ends the checklist of a report that is still to be signed.
var sendStep = taskStep{Name: "deliver", Href: "/trang-thai", State: pagekit.StepOpen, Optional: true}

// addReportTasks adds one checklist to the month's: that of the due editions, or else of the oldest quarter or
// year that can be signed, or else of the year whose December is the working month.
func (s *Pages) addReportTasks(b *homeBody, v *localui.Visit, book *register.View, d reportpages.Duties) error {
	month := s.WorkingMonth(book).Month
	m, at := report.YearOf(month), len(b.Tasks)
	switch {
	case len(d.Due) > 0:
		steps := []taskStep{{Name: "reissue", Href: pagekit.ReissuePath, State: pagekit.StepOpen}, sendStep}
		// An undone slip comes first, or the new editions would lack its events.
		undone, err := s.SlipPages.PendingRowTodos(v, book, report.Months{From: d.Due[0].From, To: book.LastClosed()})
		if len(undone) > 0 {
			steps = slices.Insert(steps, 0, taskStep{Name: "undone", Href: undone[0].Href, State: pagekit.StepOpen, Details: undone[:1]})
		}
		b.Tasks = slices.Insert(b.Tasks, 0, &taskList{Title: v.Text("steps.reissue"), Steps: steps})
		return err
	case len(d.Unsigned) > 0 && book.PeriodClosed(d.Unsigned[0].To):
		m, at = d.Unsigned[0], 0
	case m.To != month || !s.Owes(book, m):
		return nil
	}
	list, err := s.periodTasks(v, book, m)
	if err != nil {
		return err
	}
	b.Tasks = slices.Insert(b.Tasks, at, list)
	b.Todo = slices.DeleteFunc(b.Todo, func(l pagekit.Todo) bool {
		return slices.ContainsFunc(list.Steps, func(step taskStep) bool { return slices.Contains(step.Details, pagekit.Todo{Text: l.Text}) })
	})
	return nil
}

// periodTasks returns the checklist of an unsigned quarter or year.
func (s *Pages) periodTasks(v *localui.Visit, book *register.View, m report.Months) (*taskList, error) {
	list := &taskList{Title: v.PeriodName(m) + " · " + m.Form(), Due: s.ReportDeadline(book, m)}
	add := func(name, href string, optional bool, left []pagekit.Todo) {
		step := taskStep{Name: name, Href: href, State: doneIf(len(left) == 0), Optional: optional}
		if len(left) > 0 {
			step.Href, step.Details = left[0].Href, []pagekit.Todo{{Text: left[0].Text}}
		}
		list.Steps = append(list.Steps, step)
	}
	if m == report.YearOf(m.To) && s.ReportPages.CanCompareLists() {
		left, err := s.ReportPages.ListTodos(v, book, m)
		if err != nil {
			return nil, err
		}
		add("lists", pagekit.ComparePath, true, left) // optional, because the other office may never send a list
	}
	left, err := s.ReportPages.MissingFigureTodos(v, book, m)
	early := !book.PeriodClosed(m.To)
	add("figures", pagekit.FiguresURL(report.QuarterOf(m.To)), early, left)
	sign := taskStep{Name: "report", Href: pagekit.SignURL(m), State: pagekit.StepOpen, Optional: early}
	if early {
		sign.Href, sign.Details = pagekit.ReportURL(m, ""), []pagekit.Todo{{Text: v.Text("steps.sign_with", "period", v.Period(m.To))}}
		if m.To < s.ThisMonth() {
			sign.Href = pagekit.SignURL(report.Months{From: m.To, To: m.To})
		}
	}
	list.Steps = append(list.Steps, sign, sendStep)
	return list, err
}

// listTodos asks for other offices' lists while December is the working month.
func (s *Pages) listTodos(v *localui.Visit, book *register.View) ([]pagekit.Todo, error) {
	working := s.WorkingMonth(book)
	if working.Due.IsZero() {
		return nil, nil
	}
	return s.ReportPages.ListTodos(v, book, report.Months{From: working.Month, To: working.Month})
}

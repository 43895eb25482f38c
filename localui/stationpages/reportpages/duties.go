package reportpages

import (
	"slices"
	"strings"

	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/appliance/reporting/completeness"
	"tramxa/appliance/reporting/report"
	"tramxa/localui"
	"tramxa/localui/stationpages/pagekit"
)

// Duties holds the reports that a station owes besides its next month.
type Duties struct {
	report.Editions
	Unsigned []report.Months // the quarters and years that are over, in signing order
}

// Duties returns the reports that the station owes. It does not wait for the facts of a large book.
func (s *Pages) Duties(book *register.View) Duties {
	e, _ := s.editions.Peek(book) // Known is then false, and the page of due editions shows the error
	d := Duties{Editions: e}
	first, now := book.Opening().Period, s.ThisMonth()
	if first == 0 {
		return d
	}
	for q := report.QuarterOf(first); q.To < now; q = q.Step(1) {
		for _, m := range []report.Months{q, report.YearOf(q.To)} {
			if m.To == q.To && e.Latest[m] == nil && s.Owes(book, m) {
				d.Unsigned = append(d.Unsigned, m)
			}
		}
	}
	return d
}

// DutyTodos returns the to-do lines for the due editions, for the unsigned quarters and years, and for those
// that are signed but have not reached the province.
func (s *Pages) DutyTodos(w localui.Localizer, book *register.View, d Duties) []pagekit.Todo {
	lines := dueTodos(w, d.Due)
	if !d.Known {
		lines = append(lines, pagekit.Todo{Text: w.Text("reissue.unknown"), Href: pagekit.ReissuePath})
	}
	seen := make(map[string]bool) // only the oldest of each form is a warning, because warnings are never folded away
	for _, m := range d.Unsigned {
		due, key := s.ReportDeadline(book, m), "todo.unsigned"
		if due.Overdue {
			key = "todo.unsigned_overdue"
		}
		text := w.Text(key, "period", w.PeriodName(m), "form", m.Form(), "date", w.Date(due.Due))
		lines = append(lines, pagekit.Todo{Text: text, Href: pagekit.ReportURL(m, ""), Warn: due.Overdue && !seen[m.Form()]})
		seen[m.Form()] = true
	}
	st := s.Status()
	if unsent := signedAfter(d.Latest, st.Acked); len(unsent) > 0 {
		key := "todo.unsent"
		if len(signedAfter(d.Latest, st.Acked+st.AtDistrict())) == 0 {
			key = "todo.at_district"
		}
		lines = append(lines, pagekit.Todo{Text: w.Text(key, "reports", periodNames(w, unsent, d.Latest)), Href: "/trang-thai"})
	}
	return lines
}

// Receipt returns a line that names the quarters, years and new editions signed since the last month was
// closed. It returns nil unless the province has them all and none is due again.
func (s *Pages) Receipt(w localui.Localizer, book *register.View, d Duties) *pagekit.Todo {
	recent := signedAfter(d.Latest, lastClosing(book))
	if len(recent) == 0 || len(d.Due) > 0 || len(signedAfter(d.Latest, s.Status().Acked)) > 0 {
		return nil
	}
	names := periodNames(w, recent, d.Latest)
	text := w.Text("todo.received", "reports", names)
	if last := book.LastClosed(); recent[0].From != recent[0].To && recent[0].To == last { // they were signed with their last month
		text = w.Text("steps.received", "period", w.Period(last)) + ", " + names
	}
	return &pagekit.Todo{Text: text, Href: pagekit.ReportURL(recent[0], "")}
}

func dueTodos(w localui.Localizer, due []report.Months) []pagekit.Todo {
	if len(due) == 0 {
		return nil
	}
	return []pagekit.Todo{{Text: w.Text("reissue.todo", "reports", periodNames(w, due, nil)), Href: pagekit.ReissuePath, Warn: true}}
}

// signedAfter returns the quarters, years and reissued months that were signed after record seq, in signing order.
func signedAfter(latest map[report.Months]*population.StoredReport, seq uint64) (list []report.Months) {
	for m, k := range latest {
		if k.Seq > seq && (m.From != m.To || k.Issue > 1) {
			list = append(list, m)
		}
	}
	slices.SortFunc(list, report.Months.Compare)
	return list
}

// lastClosing returns the record before the first signed report of the last closed month, or 0.
func lastClosing(book *register.View) uint64 {
	if signed := book.Month(book.LastClosed()).Reports; len(signed) > 0 {
		return signed[0].Seq - 1
	}
	return 0
}

// periodNames names the first few periods of list, each with its edition in latest unless that is the first.
func periodNames(w localui.Localizer, list []report.Months, latest map[report.Months]*population.StoredReport) string {
	const most = 3
	var names []string
	for _, m := range list[:min(len(list), most)] {
		name := w.PeriodName(m)
		if k := latest[m]; k != nil && k.Issue > 1 {
			name += " " + w.Text("reissue.issue", "n", int(k.Issue))
		}
		names = append(names, name)
	}
	if len(list) > most {
		return w.Text("reissue.more", "reports", strings.Join(names, ", "), "n", len(list)-most)
	}
	return strings.Join(names, ", ")
}

// CanCompareLists reports whether the station can compare another office's list and record the result.
func (s *Pages) CanCompareLists() bool {
	return s.ImportPages.Enabled() && s.CanRecord(population.KindListCompared)
}

// ListTodos returns a to-do line if m ends a year whose births and deaths have not been compared with another
// office's lists. The lists need not reach into December, so that the work can be done before the year ends.
func (s *Pages) ListTodos(v *localui.Visit, book *register.View, m report.Months) ([]pagekit.Todo, error) {
	if m.To.Month() != 12 || !s.CanCompareLists() {
		return nil, nil
	}
	from := max(report.YearOf(m.To).From, book.Opening().Period)
	to := max(from, m.To.Prev())
	births, deaths := completeness.FirstUncompared(book, population.ListBirths, from, to), completeness.FirstUncompared(book, population.ListDeaths, from, to)
	key, month := "todo.lists", min(births, deaths)
	switch {
	case births == 0 && deaths == 0:
		return nil, book.Err()
	case births == 0:
		key, month = "todo.lists_deaths", deaths
	case deaths == 0:
		key, month = "todo.lists_births", births
	}
	return []pagekit.Todo{{Text: v.Text(key, "period", v.Period(month)), Href: pagekit.ComparePath}}, book.Err()
}

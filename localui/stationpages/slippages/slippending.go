package slippages

import (
	"slices"
	"strings"

	"tramxa/appliance/fieldwork/slip"
	"tramxa/appliance/fieldwork/slipentry"
	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/appliance/registrar"
	"tramxa/appliance/reporting/report"
	"tramxa/localui"
	"tramxa/localui/stationpages/pagekit"
)

// PendingRowTodos lists the unapproved slips that hold rows which would count in the month m.
// It skips the month's own drafts, which MissingSlipTodos reports.
func (s *Pages) PendingRowTodos(v *localui.Visit, book *register.View, m report.Months) (lines []pagekit.Todo, err error) {
	if s.Slips == nil || !pagekit.ClosesMonth(book, m) {
		return nil, nil
	}
	for _, k := range s.Slips.Unapproved(book.Areas(), m.To-monthsBack, s.ThisMonth()) {
		now, err := s.Slips.Get(k)
		if err != nil {
			s.Log.Error("localui: cannot read a slip", "error", err)
			lines = append(lines, pagekit.Todo{Text: v.Text("slip.todo_unreadable", "month", v.Period(k.Month), "area", pagekit.AreaNameOn(v.Localizer, book, k.Area, k.Month.Last())), Href: pagekit.SlipURL(k)})
			continue
		}
		if now.State() == slip.Approved || k.Month == m.To && now.State() == slip.Draft {
			continue
		}
		n, reader := 0, s.slipBook(book, now)
		for _, r := range now.Rows {
			if !now.Taken[r.Ref] && rowMonth(book, reader, k, r) == m.To {
				n++
			}
		}
		if n > 0 {
			text := v.Text("slip.todo_pending", "month", v.Period(k.Month), "area", pagekit.AreaNameOn(v.Localizer, book, k.Area, k.Month.Last()), "n", n, "period", v.Period(m.To))
			lines = append(lines, pagekit.Todo{Text: text, Href: pagekit.SlipURL(k)})
		}
	}
	return lines, nil
}

// rowMonth returns the month in which a row would count if it were approved now, or 0 if the
// book has the event already. For an invalid row it uses the row's date, or else the slip's
// month.
func rowMonth(book *register.View, reader slipentry.Book, k slip.Key, r slip.Row) population.Period {
	read := reader.Parse(k, r)
	if read.Recorded {
		return 0
	}
	if len(read.Entries) > 0 {
		return registrar.PeriodOf(book, read.Entries[0], reader.Today)
	}
	month := k.Month
	if d, err := population.ParseViDate(strings.Join(slices.Concat(r.Values["date"], r.Values["child.born"]), "")); err == nil && d.Month != 0 {
		month = population.PeriodOf(d)
	}
	return max(month, registrar.FirstOpenPeriod(book))
}

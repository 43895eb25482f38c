package slippages

import (
	"errors"
	"fmt"
	"strconv"
	"strings"

	"tramxa/appliance/fieldwork/slip"
	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/appliance/reporting/report"
	"tramxa/localui"
	"tramxa/localui/stationpages/pagekit"
)

// A slipCount says how many areas' slips of one month are not finished.
type slipCount struct {
	typing, missing int
	begun           bool // some area has a slip
}

func (s *Pages) countSlips(book *register.View, month population.Period) (n slipCount, err error) {
	for _, a := range book.Areas() {
		now, err := s.Slips.Get(slip.Key{Area: a.ID, Month: month})
		if errors.Is(err, slip.ErrDamaged) { // PendingRowTodos reports it
			n.begun = true
			continue
		}
		if err != nil {
			return n, err
		}

		submitted := now.State() == slip.Approved || now.State() == slip.HandedIn
		n.begun = n.begun || submitted || len(now.Rows) > 0
		switch {
		case isRecordedDraft(now), len(now.Rows) == 0 && !submitted:
			if expectsSlip(book, now.Key) {
				n.missing++
			}
		case now.State() == slip.Draft && len(now.Rows) > 0:
			n.typing++
		}
	}
	return n, nil
}

// MissingSlipTodos returns the signing page's warnings about slips. For a month, they count the areas whose slip is
// unfinished or missing. For a quarter or year, they name its months that have no slip at all.
//
// They do not depend on the list of collaborators, which many communes have not entered.
func (s *Pages) MissingSlipTodos(v *localui.Visit, book *register.View, m report.Months) (lines []pagekit.Todo, err error) {
	if s.Slips == nil {
		return nil, nil
	}
	if m.From != m.To {
		return s.monthsWithoutSlips(v, book, m)
	}

	n, err := s.countSlips(book, m.To)
	if err != nil {
		return nil, err
	}

	href := pagekit.SlipPath + "?ky=" + m.To.String()
	if n.typing > 0 {
		lines = append(lines, pagekit.Todo{Text: v.Text("slip.todo_typing", "n", strconv.Itoa(n.typing)), Href: href})
	}
	if n.missing > 0 {
		lines = append(lines, pagekit.Todo{Text: v.Text("slip.todo_missing", "n", strconv.Itoa(n.missing)), Href: href})
	}
	return lines, nil
}

// monthsWithoutSlips returns one line for the months of m, since the book opened, that have no slip, or none.
func (s *Pages) monthsWithoutSlips(v *localui.Visit, book *register.View, m report.Months) ([]pagekit.Todo, error) {
	var months []population.Period
	for month := max(m.From, book.Opening().Period); month <= min(m.To, s.ThisMonth()); month++ {
		n, err := s.countSlips(book, month)
		if err != nil {
			return nil, err
		}
		if !n.begun {
			months = append(months, month)
		}
	}

	if len(months) == 0 {
		return nil, nil
	}
	return []pagekit.Todo{noSlipTodo(v, months)}, nil
}

// noSlipTodo returns the warning about months of one year that have no slip, such as "10, 12/2026".
func noSlipTodo(v *localui.Visit, months []population.Period) pagekit.Todo {
	var names []string
	for _, month := range months[:len(months)-1] {
		names = append(names, fmt.Sprintf("%02d", month.Month()))
	}
	names = append(names, v.Period(months[len(months)-1]))
	return pagekit.Todo{Text: v.Text("slip.todo_none", "months", strings.Join(names, ", ")), Href: pagekit.SlipPath + "?ky=" + months[0].String()}
}

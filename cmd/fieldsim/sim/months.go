package sim

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"tramxa/cmd/fieldsim/sim/model"
)

// The passing of time, and the signing of reports.

// periods returns the periods that have begun: the months, then the quarters, then the years.
func (w *world) periods() (list []model.Period) {
	for _, months := range []int{1, 3, 12} {
		for day := opened; !day.After(w.today); day = day.AddDate(0, 1, 0) {
			list = append(list, model.PeriodOf(day, months))
		}
	}
	return slices.Compact(list)
}

// due returns the periods of up to a length that are over and not signed.
func (c *commune) due(months int) []model.Period {
	return slices.DeleteFunc(c.w.periods(), func(p model.Period) bool {
		return p.Months() > months || !p.To.Before(model.MonthOf(c.w.today)) || c.Signed(p) != ""
	})
}

// sign signs reports in order, and checks their figures. A restored station signs none before it is admitted.
func (c *commune) sign(list ...model.Period) string {
	if c.replaced != nil || len(list) == 0 {
		return ""
	}
	for _, p := range list {
		s := c.as(head).visit(fmt.Sprint("/thang/khoa?ky=", p))
		withEditions := s.has("scope", "rowgroup") // the page lists due editions that it signs too
		if !s.has("action", "/thang/khoa") || !c.signForm(s, "/thang/khoa", "truong-tram", users[0].name) {
			return complaint(s)
		}
		c.addEdition(p)
		if withEditions {
			c.addNewEditions()
		}
	}
	return fmt.Sprint(list)
}

// signMonth signs the first open month.
func (t *turn) signMonth() string {
	due := t.due(1)
	return t.sign(due[:min(1, len(due))]...)
}

// signUpTo returns an action that signs a quarter or year, after the shorter periods that are due.
func signUpTo(months int) func(*turn) string {
	return func(t *turn) string {
		if due := t.due(months); len(due) > 0 && due[len(due)-1].Months() == months {
			return t.sign(due...)
		}
		return ""
	}
}

// reissue signs a report again, with the corrections that were made since.
func (t *turn) reissue() string {
	signed := t.signedPeriods()
	if len(signed) == 0 {
		return ""
	}
	return t.sign(choose(t, signed, model.Period.String))
}

// signAll goes to the next month, at least into the new year, and in a clerk's story to the next January. Every
// station then signs all that is due, and the new editions that Home asks for.
func (w *world) signAll() {
	day := slices.MaxFunc([]time.Time{model.MonthOf(w.today).AddDate(0, 1, 0), opened.AddDate(0, 3, 0)}, time.Time.Compare)
	if w.clerk {
		day = model.PeriodOf(w.today, 12).From.AddDate(1, 0, 0)
	}
	w.travel(day)
	w.heal()
	for _, c := range w.stations {
		c.reissueIfAsked()
		result := c.sign(c.due(12)...)
		if strings.Contains(result, "xác nhận ngày giờ") { // follow the page's advice
			c.command("POST /v1/clock", nil)
			result = c.sign(c.due(12)...)
		}
		if strings.HasPrefix(result, refusal) {
			violate(ruleAccept, "%s: got %q, want all due reports signed", c, result)
		}
		c.reissueIfAsked()
	}
}

// wait lets 5 to 20 days pass.
func (t *turn) wait() string {
	t.w.travel(t.w.today.AddDate(0, 0, 5+t.roll("days", 16)))
	t.w.checkFleet()
	return t.w.today.Format(time.DateOnly)
}

// monthEnd goes to the last day of the month, or to the first of the next.
func (t *turn) monthEnd() string {
	t.w.travel(model.MonthOf(t.w.today.AddDate(0, 0, 1)).AddDate(0, 1, -t.roll("eve", 2)))
	return t.w.today.Format(time.DateOnly)
}

// quarterEnd goes to the first day of the next quarter.
func (t *turn) quarterEnd() string {
	t.w.travel(model.PeriodOf(t.w.today, 3).To.AddDate(0, 1, 0))
	return t.w.today.Format(time.DateOnly)
}

// firstYearEnd goes to the first day of the story's second year, unless that has begun.
func (t *turn) firstYearEnd() string {
	if t.w.today.Year() > opened.Year() {
		return ""
	}
	return t.quarterEnd()
}

package calendar

import (
	"errors"
	"slices"
	"time"

	"tramxa/appliance/population"
)

// Calendar holds a province's deadline rules and holidays. The zero value has none.
type Calendar struct {
	Rules    []Rule            `json:"rules"`    // oldest first
	Holidays []population.Date `json:"holidays"` // days off
	Workdays []population.Date `json:"workdays"` // Saturdays and Sundays that make up for a day off
}

// Rule sets the deadline for the reports of month From and later: Days working days after the
// end of the month.
type Rule struct {
	From population.Period `json:"from"`
	Days int               `json:"days"`
}

// Limits on a Calendar.
const (
	MaxDays  = 60
	MaxDates = 1000
)

// ErrInvalid is returned by [Calendar.Check] for an inconsistent or oversized calendar.
var ErrInvalid = errors.New("invalid calendar: a deadline needs a first month and 1 to 60 working days; at most 1,000 dates are allowed, and none may be both a holiday and a working day")

// AddRule adds a rule and removes those that start in the same month or later.
func (c *Calendar) AddRule(r Rule) {
	c.Rules = append(slices.DeleteFunc(c.Rules, func(o Rule) bool { return o.From >= r.From }), r)
}

// Sorted returns a copy whose days are sorted and distinct and whose lists are not nil.
func (c Calendar) Sorted() Calendar {
	sorted := func(days []population.Date) []population.Date {
		days = append([]population.Date{}, days...)
		slices.SortFunc(days, func(a, b population.Date) int { return a.Days() - b.Days() })
		return slices.Compact(days)
	}
	return Calendar{append([]Rule{}, c.Rules...), sorted(c.Holidays), sorted(c.Workdays)}
}

// Check returns ErrInvalid if c exceeds the limits or is inconsistent.
func (c Calendar) Check() error {
	if len(c.Rules)+len(c.Holidays)+len(c.Workdays) > MaxDates ||
		slices.ContainsFunc(c.Rules, func(r Rule) bool { return r.From == 0 || r.Days < 1 || r.Days > MaxDays }) ||
		slices.ContainsFunc(c.Holidays, func(d population.Date) bool { return !d.Exact() }) ||
		slices.ContainsFunc(c.Workdays, func(d population.Date) bool { return !d.Exact() || slices.Contains(c.Holidays, d) }) {
		return ErrInvalid
	}
	return nil
}

func (c Calendar) isWorkday(d population.Date) bool {
	if day := time.Unix(int64(d.Days())*86400, 0).UTC().Weekday(); day == time.Saturday || day == time.Sunday {
		return slices.Contains(c.Workdays, d)
	}
	return !slices.Contains(c.Holidays, d)
}

// After returns the n-th working day after d.
func (c Calendar) After(d population.Date, n int) population.Date {
	for n > 0 && d.Valid() && !d.IsZero() && d.Year < population.MaxYear {
		if d = d.AddDays(1); c.isWorkday(d) {
			n--
		}
	}
	return d
}

// Days returns the working days allowed for a month's report, or 0 if no rule covers the month.
func (c Calendar) Days(month population.Period) int {
	for _, r := range slices.Backward(c.Rules) {
		if r.From <= month {
			return r.Days
		}
	}
	return 0
}

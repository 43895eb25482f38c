package months

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strings"
	"time"

	"tramxa/appliance/circular"
	"tramxa/appliance/clock"
	"tramxa/appliance/population"
	"tramxa/replication/desk"
	"tramxa/replication/fsm"
	"tramxa/replication/hub"
	"tramxa/replication/province/borders"
)

// Calendar is what the province has set about deadlines.
type Calendar struct {
	Rules    []Rule            `json:"rules"`    // oldest first
	Holidays []population.Date `json:"holidays"` // nobody works
	Workdays []population.Date `json:"workdays"` // Saturdays and Sundays that make up for one
}

// Rule says that reports are due so many working days after their month, from a month on.
type Rule struct {
	From population.Period `json:"from"`
	Days int               `json:"days"`
}

// Bounds of a Calendar.
const (
	MaxDays  = 60
	maxDates = 1000
)

// ErrCalendar says that a calendar is out of bounds.
var ErrCalendar = errors.New("a deadline has a first month and 1 to 60 working days; a calendar has at most 1,000 days, none both holiday and working day")

const (
	calendars desk.Shelf[Calendar] = "calendar"

	calendarKey = "province"
)

// DayOf is the day of a moment in Vietnam.
func DayOf(t time.Time) population.Date { return population.DateOf(t.In(clock.Country)) }

func dayAt(unix int64) population.Date { return DayOf(time.Unix(unix, 0)) }

// ReadCalendar returns the calendar; its lists are never nil.
func ReadCalendar(h *hub.Hub) (Calendar, error) {
	d, err := calendars.Read(h, calendarKey)
	return d.Value.sorted(), err
}

// ChangeCalendar lets edit change the calendar. It may be called more than once.
func ChangeCalendar(ctx context.Context, h *hub.Hub, edit func(*Calendar)) error {
	return desk.Change(ctx, h, func(v *fsm.View) ([]desk.Edit, error) {
		d, err := calendars.Get(v, calendarKey)
		if err != nil {
			return nil, err
		}
		edit(&d.Value)
		d.Value = d.Value.sorted()
		return []desk.Edit{calendars.Put(d)}, d.Value.check()
	})
}

// Set puts a rule in force from its month on, in the place of later ones.
func (c *Calendar) Set(r Rule) {
	c.Rules = append(slices.DeleteFunc(c.Rules, func(o Rule) bool { return o.From >= r.From }), r)
}

func (c Calendar) sorted() Calendar {
	tidy := func(days []population.Date) []population.Date {
		days = append([]population.Date{}, days...)
		slices.SortFunc(days, func(a, b population.Date) int { return a.Days() - b.Days() })
		return slices.Compact(days)
	}
	return Calendar{append([]Rule{}, c.Rules...), tidy(c.Holidays), tidy(c.Workdays)}
}

func (c Calendar) check() error {
	if len(c.Rules)+len(c.Holidays)+len(c.Workdays) > maxDates ||
		slices.ContainsFunc(c.Rules, func(r Rule) bool { return r.From == 0 || r.Days < 1 || r.Days > MaxDays }) ||
		slices.ContainsFunc(c.Holidays, func(d population.Date) bool { return !d.Exact() }) ||
		slices.ContainsFunc(c.Workdays, func(d population.Date) bool { return !d.Exact() || slices.Contains(c.Holidays, d) }) {
		return ErrCalendar
	}
	return nil
}

func (c Calendar) works(d population.Date) bool {
	if day := time.Unix(int64(d.Days())*86400, 0).UTC().Weekday(); day == time.Saturday || day == time.Sunday {
		return slices.Contains(c.Workdays, d)
	}
	return !slices.Contains(c.Holidays, d)
}

// After returns the n-th working day after a day.
func (c Calendar) After(d population.Date, n int) population.Date {
	for n > 0 && d.Year < population.MaxYear {
		if d = d.AddDays(1); c.works(d) {
			n--
		}
	}
	return d
}

// days is how many working days a month's report may take. Until the province has set that, it
// is what the stations' own pages say.
func (c Calendar) days(v *fsm.View, month population.Period) (int, error) {
	for _, r := range slices.Backward(c.Rules) {
		if r.From <= month {
			return r.Days, nil
		}
	}
	newest := circular.ReportsOf(v.Register(0), month)
	books, err := hub.Books(v)
	for _, s := range books {
		if r := circular.ReportsOf(v.Register(s.Station), month); r.From > newest.From {
			newest = r
		}
	}
	return newest.DueDays, err
}

// Deadline is when the report of a month is due.
type Deadline struct {
	Month population.Period `json:"month"`
	Days  int               `json:"working_days"`
	Due   population.Date   `json:"due"` // the last day that is in time
}

func (c Calendar) deadline(v *fsm.View, month population.Period) (Deadline, error) {
	days, err := c.days(v, month)
	return Deadline{month, days, c.After(month.Last(), days)}, err
}

// Deadlines returns those of n months from one on.
func Deadlines(h *hub.Hub, from population.Period, n int) ([]Deadline, error) {
	list := make([]Deadline, n)
	return list, h.View(func(v *fsm.View) error {
		d, err := calendars.Get(v, calendarKey)
		for i := 0; i < n && err == nil; i++ {
			list[i], err = d.Value.deadline(v, from+population.Period(i))
		}
		return err
	})
}

// ParseDays reads days and spans of up to a month (16/02/2026 - 20/02/2026, or with two dots),
// divided by lines or commas. The error is a *borders.Fault, or ErrCalendar.
func ParseDays(text string) (days []population.Date, err error) {
	const longest = 31
	for item := range strings.FieldsFuncSeq(text, func(r rune) bool { return strings.ContainsRune("\r\n,;", r) }) {
		if item = strings.TrimSpace(item); item == "" {
			continue
		}
		dash := " - "
		if strings.Contains(item, "/") {
			dash = "-"
		}
		first, last, _ := strings.Cut(strings.NewReplacer(dash, "..", "–", "..").Replace(item), "..")
		from, err1 := borders.ParseDay(first)
		to, err2 := borders.ParseDay(cmp.Or(last, first))
		if n := to.Days() - from.Days(); err1 != nil || err2 != nil || n < 0 || n > longest {
			return nil, &borders.Fault{Key: "day", What: item}
		}
		for ; from.Days() <= to.Days(); from = from.AddDays(1) {
			days = append(days, from)
		}
		if len(days) > maxDates {
			return nil, ErrCalendar
		}
	}
	return days, nil
}

package hubpages

import (
	"cmp"
	"errors"
	"net/http"
	"strconv"
	"strings"

	"tramxa/appliance/population"
	"tramxa/appliance/reporting/calendar"
	"tramxa/localui"
	"tramxa/localui/reports"
	"tramxa/replication/province/borders"
	"tramxa/replication/province/holidays"
	"tramxa/replication/province/submissions"
)

type deadlineBody struct {
	Days, From, Holidays, Workdays string
	Rows                           []deadlineRow
	Proposed                       []proposedHoliday
	Error                          string
	Done, May                      bool
}

type deadlineRow struct {
	submissions.Deadline
	Period, Name string
}

type proposedHoliday struct{ Name, Days string }

const deadlinesShown = 6

func (h *hubPages) deadline(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	c, err := submissions.ReadCalendar(h.o.Hub)
	if err != nil {
		return err
	}
	lines := func(days []population.Date) (text string) {
		for _, d := range days {
			text += d.Vi() + "\n"
		}
		return text
	}
	b := deadlineBody{Holidays: lines(c.Holidays), Workdays: lines(c.Workdays), Done: r.URL.Query().Has("xong")}
	for _, p := range holidays.Proposed(c, h.dueMonth()) {
		b.Proposed = append(b.Proposed, proposedHoliday{p.Name.In(v.Lang), strings.Join(strings.Fields(lines(p.Days)), ", ")})
	}
	if n := len(c.Rules); n > 0 {
		b.Days, b.From = strconv.Itoa(c.Rules[n-1].Days), max(c.Rules[n-1].From, h.dueMonth()).Vi()
	}
	return h.deadlineShow(w, v, http.StatusOK, b)
}

func (h *hubPages) deadlineShow(w http.ResponseWriter, v *localui.Visit, status int, b deadlineBody) error {
	coming, err := submissions.Deadlines(h.o.Hub, h.dueMonth(), deadlinesShown)
	if err != nil {
		return err
	}
	for _, d := range coming {
		for _, m := range d.Periods() {
			b.Rows = append(b.Rows, deadlineRow{d, m.String(), v.PeriodName(m)})
		}
	}
	b.Days, b.From, b.May = cmp.Or(b.Days, strconv.Itoa(coming[0].Days)), cmp.Or(b.From, coming[0].Month.Vi()), h.may(v, manage)
	return h.Show(w, v, status, "deadline", v.Text("deadline.title"), b)
}

func (h *hubPages) deadlineSet(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	f := r.PostForm
	b := deadlineBody{Days: f.Get("ngay"), From: f.Get("tu"), Holidays: f.Get("nghi"), Workdays: f.Get("bu")}
	b.Holidays = strings.Join(append([]string{b.Holidays}, f["le"]...), "\n")
	days, _ := strconv.Atoi(strings.TrimSpace(b.Days)) // 0 is rejected below
	daysOff, err1 := submissions.ParseDays(b.Holidays)
	workdays, err2 := submissions.ParseDays(b.Workdays)
	err := cmp.Or(err1, err2)
	if err == nil {
		err = submissions.ChangeCalendar(r.Context(), h.o.Hub, actorOf(r, v), func(c *calendar.Calendar) {
			c.AddRule(calendar.Rule{From: reports.ParseMonth(b.From), Days: days})
			c.Holidays, c.Workdays = daysOff, workdays
		})
	}
	if err == nil {
		return localui.Redirect(w, r, "/han-nop?xong")
	}
	status := http.StatusUnprocessableEntity
	b.Error = v.Text("deadline.wrong")
	if !errors.Is(err, calendar.ErrInvalid) {
		b.Error, status = h.formError(v, err)
	}
	return h.deadlineShow(w, v, status, b)
}

func (h *hubPages) formError(v *localui.Visit, err error) (text string, status int) {
	if f, ok := errors.AsType[*borders.Error](err); ok {
		return v.Text("problem.border."+f.Key, "what", f.What), http.StatusUnprocessableEntity
	}
	h.Log.Warn("cannot save a form", "err", err)
	return v.NotSaved(err, "deadline.unsaved")
}

package hubnode

import (
	"cmp"
	"context"
	"encoding/json"
	"net/http"
	"slices"
	"strconv"

	"tramxa/appliance/journal"
	"tramxa/appliance/population"
	"tramxa/appliance/reporting/calendar"
	"tramxa/appliance/reporting/report"
	"tramxa/replication/fsm"
	"tramxa/replication/province/borders"
	"tramxa/replication/province/staff"
	"tramxa/replication/province/submissions"
	"tramxa/service/node/cliout"
	"tramxa/service/node/control"
)

func (n *Node) openMonths(w *components) {
	w.run(func(ctx context.Context) { submissions.Run(ctx, n.Hub, n.Hub.Now, w.log.For("months", n.Config.ID)) })
	n.office().Register(w.handle)
	for pattern, ask := range map[string]func(*http.Request) (any, error){
		"POST /v1/remind": n.remind, "GET /v1/signed": n.signed,
		"GET /v1/deadline": n.deadlines, "POST /v1/deadline": n.setDeadline,
		"GET /v1/borders": n.listBorders, "POST /v1/borders": n.enterBorder, "DELETE /v1/borders": n.removeBorder,
		"POST /v1/borders/preview": n.previewBorder,
	} {
		w.handle(pattern, control.JSONHandler(func(r *http.Request) (any, error) {
			v, err := ask(r)
			return v, n.office().ExplainError(err)
		}))
	}
}

func (n *Node) remind(r *http.Request) (any, error) {
	month, err := n.office().MonthParam(r, "period")
	if err != nil {
		return nil, err
	}
	return submissions.Remind(r.Context(), n.Hub, month, n.Hub.Now(), r.URL.Query()["commune"]...)
}

func (n *Node) signed(r *http.Request) (any, error) {
	q := r.URL.Query()
	station, err1 := strconv.ParseUint(q.Get("station"), 10, 24)
	m, err2 := report.ParseMonths(cmp.Or(q.Get("period"), submissions.DueMonth(n.Hub.Now()).String()))
	if err1 != nil || err2 != nil {
		return nil, cliout.Usagef("--station must be a number, and --period a month, quarter or year such as 2026-Q1")
	}
	return submissions.Compare(n.Hub, journal.Station(station), m)
}

// Deadlines is the output of 'hub deadline'.
type Deadlines struct {
	calendar.Calendar
	Coming []submissions.Deadline `json:"coming"`
}

func (n *Node) deadlines(r *http.Request) (any, error) {
	from, err := n.office().MonthParam(r, "from")
	if err != nil {
		return nil, err
	}
	c, err1 := submissions.ReadCalendar(n.Hub)
	coming, err2 := submissions.Deadlines(n.Hub, from, 6)
	return Deadlines{c, coming}, cmp.Or(err1, err2)
}

func (n *Node) setDeadline(r *http.Request) (any, error) {
	q := r.URL.Query()
	from, err := n.office().MonthParam(r, "from")
	holidays, err1 := submissions.ParseDays(q.Get("holidays"))
	workdays, err2 := submissions.ParseDays(q.Get("workdays"))
	plain, err3 := submissions.ParseDays(q.Get("ordinary"))
	if err := cmp.Or(err, err1, err2, err3); err != nil {
		return nil, err
	}
	err = submissions.ChangeCalendar(r.Context(), n.Hub, func(c *calendar.Calendar) {
		if q.Has("days") {
			days, _ := strconv.Atoi(q.Get("days")) // 0 is rejected
			c.AddRule(calendar.Rule{From: from, Days: days})
		}
		gone := func(d population.Date) bool { return slices.Contains(plain, d) }
		c.Holidays, c.Workdays = append(slices.DeleteFunc(c.Holidays, gone), holidays...), append(slices.DeleteFunc(c.Workdays, gone), workdays...)
	})
	if err == nil {
		err = staff.Record(r.Context(), n.Hub, staff.Entry{Who: staff.Console, What: "deadline.set", About: q.Get("days")})
	}
	if err != nil {
		return nil, err
	}
	return n.deadlines(r)
}

// Borders is the output of 'hub borders list'.
type Borders struct {
	*borders.Map
	Changes []borders.Change `json:"changes"`
}

func (n *Node) listBorders(r *http.Request) (any, error) {
	day, err := borders.ParseDay(cmp.Or(r.URL.Query().Get("on"), submissions.VietnamDate(n.Hub.Now()).String()))
	if err != nil {
		return nil, err
	}
	b := new(Borders)
	return b, n.View(func(v *fsm.View) (err error) {
		if b.Changes, err = borders.Changes(v); err == nil {
			b.Map, err = borders.MapOn(n.Hub, v, day)
		}
		return err
	})
}

func (n *Node) previewBorder(r *http.Request) (any, error) {
	var o borders.Request
	if err := json.NewDecoder(r.Body).Decode(&o); err != nil {
		return nil, cliout.Usagef("invalid request to change commune borders: %v", err)
	}
	c := new(borders.Change)
	return c, n.View(func(v *fsm.View) (err error) {
		*c, err = borders.Plan(n.Hub, v, o)
		return err
	})
}

func (n *Node) enterBorder(r *http.Request) (any, error) {
	o := borders.Request{By: staff.Console}
	if err := json.NewDecoder(r.Body).Decode(&o); err != nil {
		return nil, cliout.Usagef("invalid request to change commune borders: %v", err)
	}
	c, err := borders.Apply(r.Context(), n.Hub, o)
	if err != nil {
		return nil, err
	}
	return c, staff.Record(r.Context(), n.Hub, staff.Entry{Who: staff.Console, What: "border.enter", About: c.ID})
}

func (n *Node) removeBorder(r *http.Request) (any, error) {
	id := r.URL.Query().Get("id")
	if err := borders.Remove(r.Context(), n.Hub, id); err != nil {
		return nil, err
	}
	return map[string]string{"removed": id}, staff.Record(r.Context(), n.Hub, staff.Entry{Who: staff.Console, What: "border.remove", About: id})
}

package main

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"strings"
	"text/tabwriter"

	"tramxa/replication/province/submissions"
	"tramxa/service/node/cliout"
	"tramxa/service/node/control"
	"tramxa/service/node/hubnode"
)

func hubMonthsVerbs() []verb {
	return []verb{
		{name: "board", args: "[--period 2026-03] --dir D [--json]", about: "each commune's month: open, closed, signed, late and why", run: runHubBoard},
		{name: "remind", args: "[--period 2026-03] [--commune CODE …] --dir D [--json]", about: "remind the stations that have not signed a month", run: runHubRemind},
		{name: "deadline", args: "[--days N --from 2026-03] [--holidays DAYS] [--workdays DAYS] [--ordinary DAYS] --dir D [--json]", about: "show or set when reports are due", run: runHubDeadline},
		{name: "signed", args: "--station N [--period 2026-03] --dir D [--json]", about: "a signed report beside the hub's own count", run: runHubSigned},
		{name: "borders", args: "list|merge CODE…|split CODE --list FILE|rename CODE|remove ID [--to 'CODE Xã NAME'] [--on DAY] [--preview] --dir D [--json]", about: "communes by date: mergers, splits, new kinds and names", run: runHubBorders},
	}
}

// monthsCall is a verb whose flags go to the node as they are.
type monthsCall struct {
	*flags
	dir    *string
	asJSON *bool
	query  url.Values
	body   io.Reader
}

func newMonthsCall(name string, std cliout.Stdio) *monthsCall {
	f := newFlags(name, std)
	return &monthsCall{flags: f, dir: dirFlag(f, "hub node"), asJSON: f.Bool("json", false, "answer as JSON"), query: url.Values{}}
}

// pass adds a flag; given again, its values are joined by commas.
func (c *monthsCall) pass(name, usage string) {
	c.Func(name, usage, func(s string) error {
		c.query.Set(name, strings.Join(append(c.query[name], s), ","))
		return nil
	})
}

func communeFlag(f *flags, q url.Values) {
	f.Func("commune", "code of a commune; several with commas, or the flag again; none: all", func(s string) error {
		for code := range strings.SplitSeq(s, ",") {
			q.Add("commune", strings.TrimSpace(code))
		}
		return nil
	})
}

// askMonths shows the node's answer as JSON, or in columns by show.
func askMonths[T any](ctx context.Context, c *monthsCall, method, path string, show func(io.Writer, T)) error {
	return withControl(ctx, *c.dir, hubOpener(*c.dir), func(node *control.Client) error {
		if *c.asJSON {
			return node.Call(ctx, method, path, c.query, c.body, c.io.Out)
		}
		var raw bytes.Buffer
		if err := node.Call(ctx, method, path, c.query, c.body, &raw); err != nil {
			return err
		}
		var v T
		if err := json.Unmarshal(raw.Bytes(), &v); err != nil {
			return err
		}
		t := tabwriter.NewWriter(c.io.Out, 2, 8, 2, ' ', 0)
		show(t, v)
		return t.Flush()
	})
}

const dueMonthUsage = "a month such as 2026-03; empty: the one before this"

func runHubBoard(ctx context.Context, args []string, std cliout.Stdio) error {
	c := newMonthsCall("hub board", std)
	c.pass("period", dueMonthUsage)
	if _, err := c.parse(args, 0); err != nil {
		return err
	}
	return askMonths(ctx, c, http.MethodGet, "/v1/board", showMonthBoard)
}

func showMonthBoard(w io.Writer, b submissions.Board) {
	fmt.Fprintf(w, "%s: %d of %d communes complete, due %s\ncode\tcommune\tstation\tmonth\tnotes\n", b.Month, b.Cover.Complete, b.Cover.Communes, b.Due)
	for _, r := range b.Rows {
		if len(r.Stations) != 1 {
			fmt.Fprintf(w, "%s\t%s\t\t%s\t%s\n", r.Code, r.Title(), r.State, monthNotes(submissions.Station{Late: r.Late, Reasons: r.Reasons}))
		}
		for _, s := range r.Stations {
			fmt.Fprintf(w, "%s\t%s\t%d\t%s\t%s\n", r.Code, r.Title(), s.Station, s.State, monthNotes(s))
		}
	}
}

func monthNotes(s submissions.Station) string {
	var notes []string
	if s.Late {
		notes = append(notes, "late")
	}
	for _, why := range s.Reasons {
		notes = append(notes, strings.ReplaceAll(string(why), "_", " "))
	}
	if s.Differs > 0 {
		notes = append(notes, fmt.Sprintf("%d signed lines differ", s.Differs))
	}
	for _, o := range s.Odd {
		notes = append(notes, fmt.Sprintf("%d %s (usually %.1f)", o.Count, o.Term, o.Usual))
	}
	return strings.Join(notes, ", ")
}

func runHubRemind(ctx context.Context, args []string, std cliout.Stdio) error {
	c := newMonthsCall("hub remind", std)
	c.pass("period", dueMonthUsage)
	communeFlag(c.flags, c.query)
	if _, err := c.parse(args, 0); err != nil {
		return err
	}
	return askMonths(ctx, c, http.MethodPost, "/v1/remind", func(w io.Writer, r submissions.Reminded) {
		fmt.Fprintf(w, "stations reminded: %v; each gets one reminder a day\n", r.Sent)
		if len(r.Refused) > 0 {
			fmt.Fprintf(w, "fenced, or their mailbox is full: %v\n", r.Refused)
		}
	})
}

func runHubDeadline(ctx context.Context, args []string, std cliout.Stdio) error {
	c := newMonthsCall("hub deadline", std)
	c.pass("days", "working days after the end of a month")
	c.pass("from", "from the report of "+dueMonthUsage)
	c.pass("holidays", "days to add on which nobody works: 2026-09-02,2027-02-05..2027-02-11")
	c.pass("workdays", "Saturdays and Sundays to add on which people work")
	c.pass("ordinary", "days to take off both lists")
	if _, err := c.parse(args, 0); err != nil {
		return err
	}
	method := http.MethodGet
	if len(c.query) > len(c.query["from"]) {
		method = http.MethodPost
	}
	return askMonths(ctx, c, method, "/v1/deadline", func(w io.Writer, d hubnode.Deadlines) {
		fmt.Fprintln(w, "month\tworking days\tdue")
		for _, m := range d.Coming {
			fmt.Fprintf(w, "%s\t%d\t%s\n", m.Month, m.Days, m.Due)
		}
		fmt.Fprintf(w, "holidays: %v\nworkdays: %v\n", d.Holidays, d.Workdays)
	})
}

func runHubSigned(ctx context.Context, args []string, std cliout.Stdio) error {
	c := newMonthsCall("hub signed", std)
	c.pass("station", "its number")
	c.pass("period", "a quarter, a year or "+dueMonthUsage)
	if _, err := c.parse(args, 0); err != nil {
		return err
	}
	return askMonths(ctx, c, http.MethodGet, "/v1/signed", func(w io.Writer, c submissions.Comparison) {
		if c.Unread {
			fmt.Fprintln(w, "the signed rows make no sense here: ask the station to sign again")
			return
		}
		fmt.Fprintf(w, "%s: %d lines differ\nline\tsigned\tcounted\t\n", c.Form, c.Differs)
		for _, p := range c.Lines {
			fmt.Fprintf(w, "%s\t%d\t%d\t%s\n", p.Code, p.Signed, p.Counted, p.Vi)
		}
	})
}

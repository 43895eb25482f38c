package main

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"text/tabwriter"
	"time"

	"tramxa/appliance/clock"
	"tramxa/replication/province/staff"
	"tramxa/service/node/cliout"
	"tramxa/service/node/control"
	"tramxa/service/node/hubnode"
)

func hubStaffVerbs() []verb {
	return []verb{
		{name: "operator", args: "list|add LOGIN|reset LOGIN|role LOGIN ROLE|disable LOGIN|enable LOGIN|confirm LOGIN --dir D [--json]",
			about: "who may log in at the hub; add and reset read a password from the standard input; reset also takes away the second factor of a lost phone", run: runHubOperator},
		hubAccessVerb(),
		{name: "audit", args: "[--who LOGIN] [--find TEXT] [--persons] [--from DAY] [--to DAY] --dir D [--json]", about: "who looked at or did what, the newest first", run: runHubAudit},
	}
}

func runHubOperator(ctx context.Context, args []string, std cliout.Stdio) error {
	f := newFlags("hub operator", std)
	dir := dirFlag(f, "hub node")
	var q hubnode.OperatorRequest
	f.StringVar(&q.Name, "name", "", "with add: her name, as on paper")
	f.StringVar((*string)(&q.Role), "role", string(staff.Operator), "with add: operator, analyst, auditor or agency")
	f.BoolVar(&q.MustFactor, "factor", true, "with add: she sets up a second factor at her first login")
	f.StringVar(&q.Why, "why", "", "the reason, for the audit trail")
	asJSON := f.Bool("json", false, "answer as JSON")
	words, err := f.parse(args, -1)
	if err != nil {
		return err
	}
	switch {
	case len(words) == 0 || len(words) == 1 && words[0] == "list":
		return withControl(ctx, *dir, hubOpener(*dir), func(c *control.Client) error {
			return printOrJSON(ctx, c, "/v1/operators", *asJSON, std.Out, showOperators)
		})
	case len(words) == 3 && words[0] == "role":
		q.Role = staff.Role(words[2])
	case len(words) != 2 || !slices.Contains([]string{"add", "reset", "disable", "enable", "confirm"}, words[0]):
		return cliout.Usagef("hub operator takes: list, add LOGIN, reset LOGIN, role LOGIN ROLE, disable LOGIN, enable LOGIN, or confirm LOGIN")
	}
	q.Do, q.Login = words[0], words[1]
	return withControl(ctx, *dir, hubOpener(*dir), func(c *control.Client) error { return sendOperator(ctx, c, q, *asJSON, std) })
}

func sendOperator(ctx context.Context, c *control.Client, q hubnode.OperatorRequest, asJSON bool, std cliout.Stdio) (err error) {
	if q.Do == "add" || q.Do == "reset" {
		if !asJSON {
			fmt.Fprintln(std.Err, "mật khẩu mới / new password:")
		}
		if q.Password, err = readSecret(std.In); err != nil {
			return err
		}
	}
	body, err := json.Marshal(q)
	if err != nil {
		return err
	}
	var out bytes.Buffer
	if err := c.Call(ctx, http.MethodPost, "/v1/operators", nil, bytes.NewReader(body), &out); err != nil {
		return err
	}
	var list []hubnode.OperatorLine
	if err := json.Unmarshal(out.Bytes(), &list); err != nil {
		return err
	}
	if asJSON {
		return cliout.WriteJSON(std.Out, list)
	}
	return showOperators(std.Out, list)
}

func showOperators(w io.Writer, list []hubnode.OperatorLine) error {
	t := tabwriter.NewWriter(w, 2, 8, 2, ' ', 0)
	fmt.Fprintln(t, "login\tname\trole\tstate")
	for _, l := range list {
		state := "password alone"
		switch {
		case l.Disabled:
			state = "disabled"
		case l.Suspended:
			state = "suspended since the restore"
		case l.Local:
			state = "on this node only, until all nodes are updated"
		case l.Factor:
			state = "password and second factor"
		case l.MustFactor:
			state = "sets up a second factor at the next login"
		}
		fmt.Fprintf(t, "%s\t%s\t%s\t%s\n", l.Login, l.Name, l.Role, state)
	}
	return t.Flush()
}

func runHubAudit(ctx context.Context, args []string, std cliout.Stdio) error {
	f := newFlags("hub audit", std)
	dir := dirFlag(f, "hub node")
	who := f.String("who", "", "of this login only")
	find := f.String("find", "", "lines with this text only, such as the id of a person")
	from := f.String("from", "", "first day, like 2027-01-01")
	to := f.String("to", "", "last day")
	persons := f.Bool("persons", false, "looks at persons only")
	limit := f.Int("limit", 200, "so many lines at most")
	asJSON := f.Bool("json", false, "answer as JSON")
	if _, err := f.parse(args, 0); err != nil {
		return err
	}
	q := url.Values{"who": {*who}, "find": {*find}, "from": {*from}, "to": {*to}, "persons": {strconv.FormatBool(*persons)}, "limit": {strconv.Itoa(*limit)}}
	return withControl(ctx, *dir, hubOpener(*dir), func(c *control.Client) error {
		if *asJSON {
			return c.Call(ctx, http.MethodGet, "/v1/audit", q, nil, std.Out)
		}
		var list []staff.Entry
		if err := c.Get(ctx, "/v1/audit", q, &list); err != nil {
			return err
		}
		t := tabwriter.NewWriter(std.Out, 2, 8, 2, ' ', 0)
		fmt.Fprintln(t, "when\twho\tfrom\twhat\twhy\tabout")
		for _, e := range list {
			fmt.Fprintf(t, "%s\t%s\t%s\t%s\t%s\t%s\n", e.At.In(clock.Country).Format(time.DateTime), e.Who, e.From, e.What, e.Why, e.About)
		}
		if len(list) == *limit {
			fmt.Fprintln(t, "hint: there may be older lines; raise --limit")
		}
		return t.Flush()
	})
}

package hubcmd

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"strings"
	"text/tabwriter"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"tramxa/cmd/internal/cli"
	"tramxa/cmd/tramxa/nodecli"
	"tramxa/replication/province/submissions"
	"tramxa/service/node/cliout"
	"tramxa/service/node/control"
	"tramxa/service/node/hubnode"
)

// queryCall is a hub command whose flags are sent to the node as query parameters.
type queryCall struct {
	nodecli.Call
	flags *pflag.FlagSet
	query url.Values
	body  io.Reader
}

func newQueryCall(f *pflag.FlagSet, std cliout.Stdio) *queryCall {
	return &queryCall{Call: nodecli.NewHubCall(f, std), flags: f, query: url.Values{}}
}

// queryFlag defines a flag that sets a query parameter. Repeated values are joined with commas.
func (c *queryCall) queryFlag(name, usage string) {
	c.flags.Func(name, usage, func(s string) error {
		c.query.Set(name, strings.Join(append(c.query[name], s), ","))
		return nil
	})
}

// queryHub sends the query and prints the response, as JSON or as the table that show writes.
func queryHub[T any](ctx context.Context, c *queryCall, method, path string, show func(io.Writer, T)) error {
	return c.With(ctx, func(node *control.Client) error {
		return nodecli.CallAndShow(ctx, node, method, path, c.query, c.body, *c.JSON, c.Out, func(w io.Writer, v T) error {
			t := tabwriter.NewWriter(w, 2, 8, 2, ' ', 0)
			show(t, v)
			return t.Flush()
		})
	})
}

const dueMonthUsage = "a `month` such as 2026-03 (default: last month)"

func (o Office) Board(std cliout.Stdio) *cobra.Command {
	cmd, f := cli.New("board", "Show each commune's month: open, closed, signed or late, and why", "--period 2026-03 --dir "+o.Level)
	call, q := o.call(f, std, url.Values{})
	c := &queryCall{Call: call, flags: f, query: q}
	c.queryFlag("period", dueMonthUsage)
	return cli.Run(cmd, func(ctx context.Context, _ []string) error {
		return queryHub(ctx, c, http.MethodGet, "/v1/board", showMonthBoard)
	})
}

func showMonthBoard(w io.Writer, b submissions.Board) {
	var borders string
	if b.OldBorders {
		borders = ", borders as of " + b.Cover.Borders.String()
	}
	fmt.Fprintf(w, "%s: %d of %d communes complete, due %s%s\ncode\tcommune\tstation\tmonth\tnotes\n", b.Month, b.Cover.Complete, b.Cover.Communes, b.Due, borders)
	for _, r := range b.Rows {
		if len(r.Stations) != 1 {
			fmt.Fprintf(w, "%s\t%s\t\t%s\t%s\n", r.Code, r.Title(), r.State, monthNotes(submissions.Station{Late: r.Late, Reasons: r.Reasons}))
		}
		for _, s := range r.Stations {
			notes := monthNotes(s)
			if r.Unconfirmed {
				notes = strings.TrimPrefix(notes+", not confirmed by the province", ", ")
			}
			fmt.Fprintf(w, "%s\t%s\t%d\t%s\t%s\n", r.Code, r.Title(), s.Station, s.State, notes)
		}
		if r.NeedsCall() && r.Contact.Phone != "" {
			fmt.Fprintf(w, "%s\t%s\t\t\tcall %s\n", r.Code, r.Title(), strings.TrimSpace(r.Contact.Name+" "+r.Contact.Phone))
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

func Remind(std cliout.Stdio) *cobra.Command {
	cmd, f := cli.New("remind", "Remind the stations that have not signed a month, at most once a day", "--period 2026-03 --dir hub")
	c := newQueryCall(f, std)
	c.queryFlag("period", dueMonthUsage)
	nodecli.CommuneFlag(f, c.query)
	return cli.Run(cmd, func(ctx context.Context, _ []string) error {
		return queryHub(ctx, c, http.MethodPost, "/v1/remind", func(w io.Writer, r submissions.RemindResult) {
			fmt.Fprintf(w, "stations reminded: %v; each gets one reminder a day\n", r.Sent)
			if len(r.Refused) > 0 {
				fmt.Fprintf(w, "fenced, or their mailbox is full: %v\n", r.Refused)
			}
		})
	})
}

func Deadline(std cliout.Stdio) *cobra.Command {
	cmd, f := cli.New("deadline", "Show or set when reports are due", "--days 5 --from 2026-03 --dir hub")
	c := newQueryCall(f, std)
	c.queryFlag("days", "`number` of working days after the end of a month")
	c.queryFlag("from", "apply --days from the report of "+dueMonthUsage)
	c.queryFlag("holidays", "`days` to add as holidays, such as 2026-09-02,2027-02-05..2027-02-11")
	c.queryFlag("workdays", "weekend `days` to add as working days")
	c.queryFlag("ordinary", "`days` to remove from both lists")
	return cli.Run(cmd, func(ctx context.Context, _ []string) error {
		method := http.MethodGet
		if len(c.query) > len(c.query["from"]) {
			method = http.MethodPost
		}
		return queryHub(ctx, c, method, "/v1/deadline", func(w io.Writer, d hubnode.Deadlines) {
			fmt.Fprintln(w, "month\tworking days\tdue")
			for _, m := range d.Coming {
				fmt.Fprintf(w, "%s\t%d\t%s\n", m.Month, m.Days, m.Due)
			}
			fmt.Fprintf(w, "holidays: %v\nworkdays: %v\n", d.Holidays, d.Workdays)
		})
	})
}

func Signed(std cliout.Stdio) *cobra.Command {
	cmd, f := cli.New("signed", "Compare a station's signed report with the hub's own count", "--station 1 --period 2026-03 --dir hub")
	c := newQueryCall(f, std)
	c.queryFlag("station", "`number` of the station")
	c.queryFlag("period", "a quarter, a year or "+dueMonthUsage)
	return cli.Run(cmd, func(ctx context.Context, _ []string) error {
		return queryHub(ctx, c, http.MethodGet, "/v1/signed", func(w io.Writer, c submissions.Comparison) {
			if c.Unread {
				fmt.Fprintln(w, "the signed rows make no sense here: ask the station to sign again")
				return
			}
			fmt.Fprintf(w, "%s: %d lines differ\nline\tsigned\tcounted\t\n", c.Form, c.Differs)
			for _, p := range c.Lines {
				fmt.Fprintf(w, "%s\t%d\t%d\t%s\n", p.Code, p.Signed, p.Counted, p.Vi)
			}
		})
	})
}

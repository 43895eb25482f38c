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

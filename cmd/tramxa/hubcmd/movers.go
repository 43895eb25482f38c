package hubcmd

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"text/tabwriter"

	"github.com/spf13/cobra"

	"tramxa/appliance/population"
	"tramxa/cmd/internal/cli"
	"tramxa/cmd/tramxa/nodecli"
	"tramxa/replication/province/movers"
	"tramxa/service/node/cliout"
	"tramxa/service/node/control"
	"tramxa/service/node/hubnode"
)

func Movers(std cliout.Stdio) *cobra.Command {
	cmd, f := cli.New("movers", "Show the province's migration balance, origins and destinations",
		"--year 2026 --dir hub", "--list waiting --why review --dir hub")
	dir := nodecli.DirFlag(f, "hub node")
	commune := f.String("commune", "", "limit the output to the commune with this code")
	year := f.Int("year", 0, "year of the origins and destinations (default: all)")
	list := f.String("list", "", "list persons: waiting, doubts, moved, or abroad (open cases with other provinces); the access is recorded in the audit log")
	why := f.String("why", "", "purpose to record in the audit log")
	asJSON := nodecli.JSONFlag(f)
	return cli.Run(cmd, func(ctx context.Context, _ []string) error {
		switch {
		case *list != "" && !slices.Contains(movers.ListNames(), *list):
			return cliout.Usagef("--list must be one of %s", strings.Join(movers.ListNames(), ", "))
		case *year != 0 && (*list != "" || *year < population.MinYear || *year > population.MaxYear):
			return cliout.Usagef("--year must be a year such as 2026, and cannot be combined with --list")
		}
		return nodecli.WithHub(ctx, *dir, func(c *control.Client) error {
			var a hubnode.MoversResponse
			if err := c.Get(ctx, "/v1/movers", url.Values{"commune": {*commune}, "year": {strconv.Itoa(*year)}, "list": {*list}, "why": {*why}}, &a); err != nil {
				return err
			}
			switch {
			case *asJSON:
				return cliout.WriteJSON(std.Out, a)
			case *list != "":
				return showMoverCases(std.Out, a)
			}
			return showMovers(std.Out, a)
		})
	})
}

func showMovers(w io.Writer, a hubnode.MoversResponse) error {
	t, b := tabwriter.NewWriter(w, 2, 8, 2, ' ', 0), a.Balance
	fmt.Fprintf(t, "%d persons = %d in %d of %d communes + %d on the way − %d not let go; by events %d (raft index %d)\n",
		b.Total, b.Communes, len(a.Communes)-len(a.Missing), len(a.Communes), b.OnTheWay, b.NotLetGo, b.ByEvents, a.Index)
	if b.Communes != a.Population {
		fmt.Fprintf(t, "the population in 'hub figures' is %d: it leaves out visitors, and records that count in a later month\n", a.Population)
	}
	fmt.Fprintf(t, "%d waiting, %d doubts, %d moved; %d open with other provinces\n\nfrom\tto\tpersons\n", a.Counts["waiting"], a.Counts["doubts"], a.Counts["moved"], a.Counts["abroad"])
	for _, f := range a.Flows {
		fmt.Fprintf(t, "%s\t%s\t%d\n", cmp.Or(a.Communes[f.From], "outside or unknown"), cmp.Or(a.Communes[f.To], "outside or unknown"), f.Persons)
	}
	return t.Flush()
}

func showMoverCases(w io.Writer, a hubnode.MoversResponse) error {
	t := tabwriter.NewWriter(w, 2, 8, 2, ' ', 0)
	fmt.Fprintln(t, "kind\tdate\tname\tborn\tfrom\tid\tto\tid\treasons")
	for _, c := range a.Cases {
		var reasons []string
		for _, r := range c.Reasons {
			reasons = append(reasons, r.Text("en"))
		}
		p := cmp.Or(c.AtFrom, c.AtTo)
		fmt.Fprintf(t, "%s\t%s\t%s\t%s\t%s\t%s\t%s\t%s\t%s\n", c.Kind, c.Date, p.Name, p.Born,
			cmp.Or(c.From.Place, a.Communes[c.From.Commune]), c.From.Person, cmp.Or(c.To.Place, a.Communes[c.To.Commune]), c.To.Person, strings.Join(reasons, ", "))
	}
	return t.Flush()
}

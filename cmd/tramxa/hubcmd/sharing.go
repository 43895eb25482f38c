package hubcmd

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"strconv"
	"strings"
	"text/tabwriter"

	"github.com/spf13/cobra"

	"tramxa/appliance/population"
	"tramxa/cmd/internal/cli"
	"tramxa/cmd/tramxa/nodecli"
	"tramxa/replication/province/access"
	"tramxa/replication/province/agency"
	"tramxa/replication/province/opendata"
	"tramxa/service/node/cliout"
	"tramxa/service/node/hubnode"
)

func Token(std cliout.Stdio) *cobra.Command {
	cmd, f := cli.New("token", "Manage the tokens with which other agencies read figures and lists")
	c := nodecli.NewHubCall(f, std)
	var g agency.Grant
	several := func(list *[]string) func(string) error {
		return func(s string) error { *list = append(*list, strings.Split(s, ",")...); return nil }
	}
	f.StringVar(&g.Agency, "agency", "", "agency that gets the token")
	f.StringVar(&g.Purpose, "purpose", "", "purpose, recorded in the audit log with each request")
	f.TextVar(&g.Until, "until", population.Date{}, "last `day` of validity, such as 2027-06-30 (default: in 90 days)")
	f.Func("commune", "comma-separated `codes` of the communes that it covers (default: all)", several(&g.Communes))
	f.Func("list", "comma-separated `lists` that it may count: "+strings.Join(agency.ListNames(), ", "), several(&g.Lists))
	f.TextVar(&g.Day, "list-day", population.Date{}, "`day` on which ages are computed for the lists (default: the day of each request)")
	f.BoolVar(&g.Persons, "persons", false, "also give access to the persons on its lists")
	f.StringVar(&g.Ground, "ground", "", "legal ground for --persons")
	f.BoolVar(&g.Ethnicity, "ethnicity", false, "include the ethnic group, where the list has it")
	f.BoolVar(&g.Exact, "exact", false, "give exact counts; by default, counts from 1 to 4 are hidden as in open data")
	cli.LimitFlagsTo(f, "issue", "agency", "purpose", "until", "commune", "list", "list-day", "persons", "ground", "ethnicity", "exact")
	cli.SetDefault(cli.AddSubcommand(cmd, "list", "List all tokens and their use", "--dir hub", func(ctx context.Context, _ []string) error {
		return nodecli.PostAndPrint(ctx, c, "token/list", nil, func(w io.Writer, list []agency.Token) error {
			for _, t := range list {
				if t.Review {
					fmt.Fprintf(std.Err, "review: %s (%s) gets exact small counts; run 'tramxa hub token keep-exact %[1]s' or 'tramxa hub token hide-small %[1]s'\n", t.ID, t.Agency)
				}
			}
			return showTokens(w, list)
		})
	}))
	cli.AddSubcommand(cmd, "issue", "Create a token and print it once",
		"--agency 'Sở Nội vụ' --purpose 'Bầu cử' --list voters --dir hub", func(ctx context.Context, _ []string) error {
			return nodecli.PostAndPrint(ctx, c, "token/issue", g, func(w io.Writer, t agency.Issued) error {
				fmt.Fprintf(std.Err, "token %s holds until %s; it is shown this once\n", t.ID, t.Until)
				_, err := fmt.Fprintln(w, t.Secret)
				return err
			})
		})
	change := func(name, summary string) {
		cli.AddSubcommand(cmd, name+" ID", summary, "ID --dir hub", func(ctx context.Context, args []string) error {
			return nodecli.PostAndPrint(ctx, c, "token/"+name, args[0], func(w io.Writer, t agency.Token) error { return showTokens(w, []agency.Token{t}) })
		})
	}
	change("revoke", "Revoke a token on all nodes")
	change("hide-small", "Hide small counts from a token that gets exact ones")
	change("keep-exact", "Confirm that a token from an earlier release keeps exact counts")
	cli.AddSubcommand(cmd, "confirm ID", "Reactivate a token that a restore suspended", "ID --dir hub", func(ctx context.Context, args []string) error {
		return nodecli.PostAndPrint(ctx, c, "access/confirm", hubnode.AccessRequest{Kind: access.Token, Keys: args}, showAccess)
	})
	return cmd
}

func showTokens(w io.Writer, list []agency.Token) error {
	t := tabwriter.NewWriter(w, 2, 8, 2, ' ', 0)
	fmt.Fprintln(t, "id\tstate\tuntil\trequests\tagency\tpurpose\tpersons\tlists\tcommunes\texact")
	for _, k := range list {
		fmt.Fprintf(t, "%s\t%s\t%s\t%d\t%s\t%s\t%t\t%s\t%s\t%t\n", k.ID, k.State, k.Until, k.Requests, k.Agency, k.Purpose, k.Persons,
			cmp.Or(strings.Join(k.Lists, ","), "none"), cmp.Or(strings.Join(k.Communes, ","), "all"), k.Exact)
	}
	return t.Flush()
}

func OpenData(std cliout.Stdio) *cobra.Command {
	cmd, f := cli.New("opendata", "Publish yearly open data as CSV, with small cells suppressed")
	c := nodecli.NewHubCall(f, std)
	var y hubnode.OpenDataRequest
	f.BoolVar(&y.Incomplete, "incomplete", false, "publish even if some communes have not closed the whole year")
	cli.LimitFlagsTo(f, "publish", "incomplete")
	cli.SetDefault(cli.AddSubcommand(cmd, "list", "List the published years", "--dir hub", func(ctx context.Context, _ []string) error {
		return nodecli.PostAndPrint(ctx, c, "opendata/list", nil, showEditions)
	}))
	cli.AddSubcommand(cmd, "draft YEAR", "Print a year's CSV without publishing it", "2026 --dir hub", yearAction(c, "draft", &y, func(w io.Writer, d hubnode.OpenDataDraft) error {
		_, err := io.WriteString(w, d.CSV)
		return err
	}))
	cli.AddSubcommand(cmd, "publish YEAR", "Publish a year", "2026 --dir hub", yearAction(c, "publish", &y, showEditions))
	cli.AddSubcommand(cmd, "withdraw YEAR", "Withdraw a published year", "2026 --dir hub", yearAction(c, "withdraw", &y, showEditions))
	return cmd
}

func yearAction[T any](c nodecli.Call, name string, y *hubnode.OpenDataRequest, show func(io.Writer, T) error) cli.Action {
	return func(ctx context.Context, args []string) error {
		if y.Year, _ = strconv.Atoi(args[0]); y.Year == 0 {
			return cliout.Usagef("hub opendata %s takes a year such as 2026", name)
		}
		return nodecli.PostAndPrint(ctx, c, "opendata/"+name, y, show)
	}
}

func showEditions(w io.Writer, list []opendata.Edition) error {
	var b strings.Builder
	for _, e := range list {
		fmt.Fprintf(&b, "%d: published %s; %d of %d communes complete; %d of %d cells hidden; borders as of %d-12-31\n",
			e.Year, e.Counted, e.Complete, e.Communes, e.Hidden, e.Cells, e.Year)
	}
	_, err := io.WriteString(w, cmp.Or(b.String(), "no year is published: the open-data page is off\n"))
	return err
}

package nationcmd

import (
	"cmp"
	"context"
	"fmt"
	"strings"
	"text/tabwriter"

	"github.com/spf13/cobra"

	"tramxa/cmd/internal/cli"
	"tramxa/cmd/tramxa/nodecli"
	"tramxa/replication/nation"
	"tramxa/service/node/cliout"
	"tramxa/service/node/control"
)

func regionsCommand(std cliout.Stdio) *cobra.Command {
	cmd, f := cli.New("regions", "Show or change the regions, which are dated lists of provinces")
	c := newCall(f, std)
	var change nation.RegionChange
	f.StringVar(&change.Name, "name", "", "the region's name")
	f.StringVar(&change.Provinces, "provinces", "", "codes of all its provinces, such as 75,79,80")
	f.StringVar(&change.From, "from", "", "first day of the change, such as 2027-01-01 (default: it also applies to all earlier periods)")
	cli.LimitFlagsTo(f, "set", "name", "provinces")
	cli.LimitFlagsTo(f, "set remove", "from")
	action := func(remove bool) cli.Action {
		return func(ctx context.Context, args []string) error {
			var list []nation.Region
			err := c.With(ctx, func(node *control.Client) error {
				if len(args) == 0 {
					return cmp.Or(nodecli.OnlyFlags(f, "regions list"), node.Get(ctx, "/v1/regions", nil, &list))
				}
				change.Code, change.Remove = args[0], remove
				return node.Post(ctx, "/v1/regions", change, &list)
			})
			if err != nil {
				return err
			}
			return printRegions(c, list)
		}
	}
	cli.SetDefault(cli.AddSubcommand(cmd, "list", "List the regions", "--dir nation", action(false)))
	cli.AddSubcommand(cmd, "set CODE", "Add or change a region", "V5 --provinces 75,79 --from 2027-01-01 --dir nation", action(false))
	cli.AddSubcommand(cmd, "remove CODE", "End a region on a day, or delete it", "V7 --from 2028-01-01 --dir nation", action(true))
	return cmd
}

func printRegions(c nodecli.Call, list []nation.Region) error {
	if *c.JSON {
		return cliout.WriteJSON(c.Out, list)
	}
	t := tabwriter.NewWriter(c.Out, 2, 8, 2, ' ', 0)
	fmt.Fprintln(t, "code\tname\tfrom\tprovinces")
	for _, r := range list {
		for _, l := range r.Lists {
			fmt.Fprintf(t, "%s\t%s\t%s\t%s\n", r.Code, r.Name, cmp.Or(l.From, "-"), cmp.Or(strings.Join(l.Provinces, ","), "(ended)"))
		}
	}
	return t.Flush()
}

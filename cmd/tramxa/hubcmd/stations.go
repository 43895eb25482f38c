package hubcmd

import (
	"context"
	"fmt"
	"io"
	"net/url"
	"strings"

	"github.com/spf13/cobra"

	"tramxa/cmd/internal/cli"
	"tramxa/cmd/tramxa/nodecli"
	"tramxa/replication/province/stations"
	"tramxa/service/node/cliout"
	"tramxa/service/node/hubnode"
)

func Invite(std cliout.Stdio) *cobra.Command {
	cmd, f := cli.New("invite", "Create an invitation code, valid for one PC and 72 hours", "--unit 23764 --dir hub")
	c := nodecli.NewHubCall(f, std)
	unit := f.String("unit", "", "five-digit code of the commune")
	name := f.String("name", "", "name of the station on the pages")
	number := f.String("station", "", "number of a station that was invited or set up before (default: a new station)")
	succeeds := f.String("succeeds", "", "number of the station that the new one will replace")
	cli.LimitFlagsTo(f, "invite", "unit", "name", "station", "succeeds")
	cli.AddSubcommand(cmd, "list", "List the unused invitations", "--dir hub", func(ctx context.Context, _ []string) error {
		return nodecli.Get(ctx, c, "/v1/invitations", showInvited)
	})
	cli.AddSubcommand(cmd, "withdraw STATION", "Withdraw a station's invitation", "7 --dir hub", func(ctx context.Context, args []string) error {
		return nodecli.PostQuery(ctx, c, "/v1/invitations/withdraw", url.Values{"station": args}, showInvited)
	})
	return cli.Run(cmd, func(ctx context.Context, _ []string) error {
		if *unit+*number+*succeeds == "" {
			return cliout.Usagef("hub invite takes --unit CODE, --succeeds STATION, list, or withdraw STATION")
		}
		return nodecli.PostQuery(ctx, c, "/v1/invitations", url.Values{"unit": {*unit}, "name": {*name}, "station": {*number}, "succeeds": {*succeeds}}, showInvitation)
	})
}

func showInvitation(w io.Writer, l stations.NewInvitation) error {
	_, err := fmt.Fprintf(w, "station %d of commune %s is invited until %s\ncode: %s\nhub:  %s\n"+
		"hint: the code is shown this once; type both in the station's setup, or 'tramxa station join %[4]s --hub %[5]s --dir D'\n",
		l.Station, l.Unit, cliout.ShortTime(l.Until.Local()), l.Code, strings.Join(l.Hub, ","))
	return err
}

func showInvited(w io.Writer, list []stations.PendingInvitation) error {
	for _, i := range list {
		fmt.Fprintf(w, "station %d\t%s\tuntil %s\t%s\n", i.Station, i.Unit, cliout.ShortTime(i.Until.Local()), i.Name)
	}
	_, err := fmt.Fprintf(w, "invitations not used: %d\n", len(list))
	return err
}

func Station(std cliout.Stdio) *cobra.Command {
	cmd, f := cli.New("station N", "Show a station's state and who must do what", "7 --dir hub", "7 replace --dir hub")
	cmd.Long = `The number may come before or after a subcommand.`
	c := nodecli.NewHubCall(f, std)
	anyway := f.Bool("anyway", false, "proceed even if persons or events drop out of the counts")
	from := f.String("from", "", "first month in which the new station counts (default: this month)")
	cli.LimitFlagsTo(f, "succeed", "anyway", "from")
	giveUp := f.Bool("give-up-files", false, giveUpUsage)
	cli.LimitFlagsTo(f, "replace", "give-up-files")
	cli.AllowArgFirst(cmd)
	change := func(do string) cli.Action {
		return func(ctx context.Context, args []string) error {
			return nodecli.PostQuery(ctx, c, "/v1/station", url.Values{"station": args, "do": {do}, "give_up": {fmt.Sprint(*giveUp)}}, showStation)
		}
	}
	cli.AddSubcommand(cmd, "replace N", "Admit a new PC in place of the station's current one", "7 --dir hub", change("replace"))
	cli.AddSubcommand(cmd, "readmit N", "Admit a replaced PC again", "7 --dir hub", change("readmit"))
	cli.AddSubcommand(cmd, "close N", "Close a station permanently", "7 --dir hub", change("close"))
	cli.AddSubcommand(cmd, "succeed N NEW", "Count station NEW in place of station N",
		"7 8 --from 2026-03 --dir hub", func(ctx context.Context, args []string) error {
			q := url.Values{"station": {args[0]}, "do": {"succeed"}, "by": {args[1]}, "from": {*from}, "anyway": {fmt.Sprint(*anyway)}}
			return nodecli.PostQuery(ctx, c, "/v1/station", q, showStation)
		})
	return cli.Run(cmd, func(ctx context.Context, args []string) error {
		return nodecli.PostQuery(ctx, c, "/v1/station", url.Values{"station": args}, showStation)
	})
}

func showStation(w io.Writer, s hubnode.StationResponse) error {
	_, err := fmt.Fprintf(w, "station %d of commune %s: %s; %d records\n%s\n", s.Station, s.Unit, s.State, s.Watermark, s.Advice)
	return err
}

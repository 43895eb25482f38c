package hubcmd

import (
	"context"
	"fmt"
	"io"
	"net/url"
	"strconv"
	"text/tabwriter"

	"github.com/spf13/cobra"

	"tramxa/cmd/internal/cli"
	"tramxa/cmd/tramxa/nodecli"
	"tramxa/replication/fsm"
	"tramxa/replication/hub"
	"tramxa/service/node/cliout"
)

func Release(std cliout.Stdio) *cobra.Command {
	cmd, f := cli.New("release", "Roll out program releases to the stations")
	c := nodecli.NewHubCall(f, std)
	by := nodecli.ByFlag(f)
	reason := f.String("reason", "", "reason for stopping a release")
	insist := f.Bool("insist", false, "publish even if a hub node is unreachable")
	cli.LimitFlagsTo(f, "publish", "insist")
	cli.LimitFlagsTo(f, "ring", "reason")
	cli.LimitFlagsTo(f, "publish ring resume", "by")
	cli.SetDefault(cli.AddSubcommand(cmd, "list", "List the releases and their progress", "--dir hub", func(ctx context.Context, _ []string) error {
		return nodecli.Get(ctx, c, "/v1/releases", showReleases)
	}))
	cli.AddSubcommand(cmd, "publish BUNDLE", "Upload a release bundle to the hub", "BUNDLE --dir hub", func(ctx context.Context, args []string) error {
		return c.SendFile(ctx, "/v1/releases", url.Values{"by": {by()}, "reason": {*reason}, "insist": {strconv.FormatBool(*insist)}}, args[0])
	})
	cli.AddSubcommand(cmd, "ring NUMBER 1|2|3|stop", "Offer a release to 1% (1), 10% (2) or all (3) of the stations, or stop it",
		"12 2 --dir hub", func(ctx context.Context, args []string) error {
			return c.Send(ctx, "/v1/releases/ring", url.Values{"by": {by()}, "reason": {*reason}, "release": {args[0]}, "ring": {args[1]}})
		})
	cli.AddSubcommand(cmd, "resume NUMBER", "Resume a stopped release", "12 --dir hub", func(ctx context.Context, args []string) error {
		return c.Send(ctx, "/v1/releases/ring", url.Values{"by": {by()}, "reason": {*reason}, "release": args, "ring": {"resume"}})
	})
	return cmd
}

func showReleases(w io.Writer, list []hub.ReleaseStatus) error {
	t := tabwriter.NewWriter(w, 2, 8, 2, ' ', 0)
	fmt.Fprintln(t, "release\tversion\tring\tconfirmed\tunder way\trefused\twent back\tparts here\tstate")
	for _, r := range list {
		var all fsm.RingTally
		for _, one := range r.Rings {
			all.Stations += one.Stations
			all.Confirmed += one.Confirmed
			all.Underway += one.Underway
			all.Refused += one.Refused
			all.Bad += one.Bad
		}
		state := "goes out"
		switch {
		case r.Stopped:
			state = "stopped: " + r.Why
		case r.Retired:
			state = "replaced"
		}
		fmt.Fprintf(t, "%d\t%s\t%d\t%d/%d\t%d\t%d\t%d\t%d/%d\t%s\n", r.Sequence, r.Version, r.Ring, all.Confirmed, all.Stations, all.Underway, all.Refused, all.Bad, r.Held, r.Parts, state)
	}
	return t.Flush()
}

package main

import (
	"context"
	"net/url"

	"github.com/spf13/cobra"

	"tramxa/cmd/internal/cli"
	"tramxa/cmd/tramxa/nodecli"
	"tramxa/service/node/cliout"
	"tramxa/service/node/control"
)

// clockCommand returns 'station clock' or 'hub clock'. The parameters are those of nodecli.NewCall.
func clockCommand(std cliout.Stdio, of string, open func(dir string) control.Opener) *cobra.Command {
	cmd, f := cli.New("clock", "Show the time and whether it is trusted; confirm or correct it", "--confirm", "--set '2027-03-05 14:30'")
	c := nodecli.NewCall(f, std, of, open)
	confirm := f.Bool("confirm", false, "confirm that the system clock is right")
	set := f.String("set", "", "set the time in Vietnam, as 'YYYY-MM-DD HH:MM', without changing the system clock")
	return cli.Run(cmd, func(ctx context.Context, _ []string) error {
		switch {
		case *confirm && *set != "":
			return cliout.Usagef("give --confirm or --set, not both")
		case *confirm || *set != "":
			return nodecli.Show(ctx, c, "POST /v1/clock", url.Values{"set": {*set}}, cliout.ShowClock)
		}
		return nodecli.Show(ctx, c, "GET /v1/clock", nil, cliout.ShowClock)
	})
}

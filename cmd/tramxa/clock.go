package main

import (
	"context"
	"io"
	"net/http"
	"net/url"

	"github.com/spf13/cobra"

	"tramxa/cmd/internal/cli"
	"tramxa/cmd/tramxa/nodecli"
	"tramxa/service/node/cliout"
	"tramxa/service/node/control"
)

func stationClockCommand(std cliout.Stdio) *cobra.Command {
	return clockCommand("station", std, func(ctx context.Context, dir string, fn func(*control.Client) error) error {
		return nodecli.WithStation(ctx, dir, std, fn)
	})
}

func clockCommand(of string, std cliout.Stdio, with func(context.Context, string, func(*control.Client) error) error) *cobra.Command {
	cmd, f := cli.New("clock", "Show the time and whether it is trusted; confirm or correct it", "--confirm", "--set '2027-03-05 14:30'")
	dir := nodecli.DirFlag(f, of)
	confirm := f.Bool("confirm", false, "confirm that the system clock is right")
	set := f.String("set", "", "set the time in Vietnam, as 'YYYY-MM-DD HH:MM', without changing the system clock")
	asJSON := jsonFlag(f)
	return cli.Run(cmd, func(ctx context.Context, _ []string) error {
		if *confirm && *set != "" {
			return cliout.Usagef("give --confirm or --set, not both")
		}
		return with(ctx, *dir, func(c *control.Client) error {
			if *confirm || *set != "" {
				if err := c.Call(ctx, http.MethodPost, "/v1/clock", url.Values{"set": {*set}}, nil, io.Discard); err != nil {
					return err
				}
			}
			return nodecli.PrintOrJSON(ctx, c, "/v1/clock", *asJSON, std.Out, cliout.ShowClock)
		})
	})
}

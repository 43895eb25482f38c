package main

import (
	"context"
	"io"
	"net/http"
	"net/url"

	"tramxa/service/node/cliout"
	"tramxa/service/node/control"
)

const clockArgs = "[--confirm|--set 'YYYY-MM-DD HH:MM'] --dir D [--json]"

func runStationClock(ctx context.Context, args []string, std cliout.Stdio) error {
	return runClock(ctx, "station", args, std, func(dir string, fn func(*control.Client) error) error {
		return stationVerbControl(ctx, dir, std, fn)
	})
}

func runHubClock(ctx context.Context, args []string, std cliout.Stdio) error {
	return runClock(ctx, "hub", args, std, func(dir string, fn func(*control.Client) error) error {
		return withControl(ctx, dir, hubOpener(dir), fn)
	})
}

func runClock(ctx context.Context, of string, args []string, std cliout.Stdio, with func(string, func(*control.Client) error) error) error {
	f := newFlags(of+" clock", std)
	dir := dirFlag(f, of)
	confirm := f.Bool("confirm", false, "state that the system clock is right")
	set := f.String("set", "", "state the date and time in Vietnam; the system clock is not changed")
	asJSON := f.Bool("json", false, "answer as JSON")
	if _, err := f.parse(args, 0); err != nil {
		return err
	}
	if *confirm && *set != "" {
		return cliout.Usagef("give --confirm or --set, not both")
	}
	return with(*dir, func(c *control.Client) error {
		if *confirm || *set != "" {
			if err := c.Call(ctx, http.MethodPost, "/v1/clock", url.Values{"set": {*set}}, nil, io.Discard); err != nil {
				return err
			}
		}
		return printOrJSON(ctx, c, "/v1/clock", *asJSON, std.Out, cliout.ShowClock)
	})
}

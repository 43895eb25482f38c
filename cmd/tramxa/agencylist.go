package main

import (
	"context"
	"fmt"
	"net/http"
	"net/url"

	"tramxa/service/node/cliout"
	"tramxa/service/node/control"
	"tramxa/service/node/station"
)

func runStationList(ctx context.Context, args []string, std cliout.Stdio) error {
	f := newFlags("station list", std)
	dir := dirFlag(f, "station")
	date := f.String("date", "", "day on which ages count, such as 2026-12-31; it may lie ahead")
	purpose := f.String("purpose", "", "what the list is for; the access log keeps it")
	format := f.String("format", "csv", "csv, xlsx or json")
	asJSON := f.Bool("json", false, "the same as --format json")
	words, err := f.parse(args, -1)
	if err != nil {
		return err
	}
	if len(words) > 1 {
		return cliout.Usagef("station list takes the name of one list")
	}
	if *asJSON {
		*format = "json"
	}
	q := url.Values{"name": words, "date": {*date}, "purpose": {*purpose}, "format": {*format}}
	return stationVerbControl(ctx, *dir, std, func(c *control.Client) error {
		head, err := c.Send(ctx, http.MethodGet, "/v1/list", q, nil, std.Out)
		if err != nil {
			return err
		}
		_, err = fmt.Fprintf(std.Err, "on the list: %s\n", head.Get(station.PersonsHeader))
		if n := head.Get(station.UnsureHeader); err == nil && n != "0" {
			_, err = fmt.Fprintf(std.Err, "perhaps on it too: %s\nhint: --format json names them and says what the book lacks; complete it and make the list again\n", n)
		}
		return err
	})
}

package main

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"tramxa/appliance/lib/tablewriter"
	"tramxa/appliance/lib/vfs"
	"tramxa/service/node/cliout"
	"tramxa/service/node/control"
	"tramxa/service/node/station"
)

func runStationExport(ctx context.Context, args []string, std cliout.Stdio) error {
	f := newFlags("station export", std)
	dir := dirFlag(f, "station")
	out := f.String("out", "", "file to write, .xlsx or .csv; one that is there is replaced")
	as := f.String("as", "", "login of the user whom the file is for; only a head or an officer gets mục II")
	noHealth := f.Bool("no-health", false, "leave out mục II: methods, pregnancies, children, checks")
	asJSON := f.Bool("json", false, "answer as JSON")
	if _, err := f.parse(args, 0); err != nil {
		return err
	}
	format := strings.ToLower(strings.TrimPrefix(filepath.Ext(*out), "."))
	if !slices.Contains(tablewriter.Formats, format) {
		return cliout.Usagef("--out is a file whose name ends in .xlsx or .csv")
	}
	return stationVerbControl(ctx, *dir, std, func(c *control.Client) error {
		persons, health, err := exportTo(ctx, c, *out, url.Values{"format": {format}, "as": {*as}, "health": {strconv.FormatBool(!*noHealth)}})
		if err != nil {
			return err
		}
		if *asJSON {
			return cliout.WriteJSON(std.Out, map[string]any{"file": *out, "persons": persons, "health": health})
		}
		_, err = fmt.Fprintf(std.Out, "%d persons are in %s\nhint: it shows their numbers in full; keep it as you keep the book\n", persons, *out)
		if err == nil && health {
			_, err = fmt.Fprintln(std.Out, "hint: it has health data (mục II); --no-health leaves that out")
		}
		return err
	})
}

// exportTo has the station's table written to a file.
func exportTo(ctx context.Context, c *control.Client, name string, q url.Values) (persons int, health bool, err error) {
	err = vfs.WriteOutput(name, 0o600, func(w io.Writer) error {
		head, err := c.Send(ctx, http.MethodGet, "/v1/export", q, nil, w)
		if err != nil {
			return err
		}
		health = head.Get(station.HealthHeader) != ""
		if persons, err = strconv.Atoi(head.Get(station.PersonsHeader)); err != nil {
			return fmt.Errorf("the station did not say how many persons it sent: %w", err)
		}
		return nil
	})
	return persons, health, err
}

package main

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"strings"

	"tramxa/replication/province/stations"
	"tramxa/service/node/cliout"
	"tramxa/service/node/control"
	"tramxa/service/node/hubnode"
)

func hubStationsVerbs() []verb {
	return []verb{
		{name: "invite", args: "--unit CODE [--name N] [--station N]|--succeeds STATION|list|withdraw STATION --dir D [--json]",
			about: "invite a station: a code for one PC and 72 hours", run: runHubInvite},
		{name: "station", args: "N [replace|readmit|close|succeed NEW [--from 2026-03] [--anyway]] --dir D [--json]",
			about: "how one station stands and who must do what; let a new PC in; let a replaced PC back in; close it for good; count another in its place", run: runHubStation},
	}
}

func runHubInvite(ctx context.Context, args []string, std cliout.Stdio) error {
	f := newFlags("hub invite", std)
	dir := dirFlag(f, "hub node")
	unit := f.String("unit", "", "code of the commune, five digits")
	name := f.String("name", "", "what the pages call the station")
	number := f.String("station", "", "number of a station that was invited or set up before; empty: a new one")
	succeeds := f.String("succeeds", "", "number of the station whose place the new one is to take")
	asJSON := f.Bool("json", false, "answer as JSON")
	words, err := f.parse(args, -1)
	if err != nil {
		return err
	}
	return withControl(ctx, *dir, hubOpener(*dir), func(c *control.Client) error {
		switch {
		case len(words) == 0 && *unit+*number+*succeeds != "":
			q := url.Values{"unit": {*unit}, "name": {*name}, "station": {*number}, "succeeds": {*succeeds}}
			return postAndShow(ctx, c, "/v1/invitations", q, *asJSON, std.Out, showInvitation)
		case len(words) == 1 && words[0] == "list":
			return printOrJSON(ctx, c, "/v1/invitations", *asJSON, std.Out, showInvited)
		case len(words) == 2 && words[0] == "withdraw":
			return postAndShow(ctx, c, "/v1/invitations/withdraw", url.Values{"station": {words[1]}}, *asJSON, std.Out, showInvited)
		}
		return cliout.Usagef("hub invite takes --unit CODE, --succeeds STATION, list, or withdraw STATION")
	})
}

// postAndShow is printOrJSON for a request that changes something.
func postAndShow[T any](ctx context.Context, c *control.Client, path string, q url.Values, asJSON bool, out io.Writer, show func(io.Writer, T) error) error {
	if asJSON {
		return c.Call(ctx, http.MethodPost, path, q, nil, out)
	}
	var b bytes.Buffer
	if err := c.Call(ctx, http.MethodPost, path, q, nil, &b); err != nil {
		return err
	}
	var v T
	if err := json.Unmarshal(b.Bytes(), &v); err != nil {
		return err
	}
	return show(out, v)
}

func showInvitation(w io.Writer, l stations.Letter) error {
	_, err := fmt.Fprintf(w, "station %d of commune %s is invited until %s\ncode: %s\nhub:  %s\n"+
		"hint: the code is shown this once; type both in the station's setup, or 'tramxa station join %[4]s --hub %[5]s --dir D'\n",
		l.Station, l.Unit, cliout.ShortTime(l.Until.Local()), l.Code, strings.Join(l.Hub, ","))
	return err
}

func showInvited(w io.Writer, list []stations.Invited) error {
	for _, i := range list {
		fmt.Fprintf(w, "station %d\t%s\tuntil %s\t%s\n", i.Station, i.Unit, cliout.ShortTime(i.Until.Local()), i.Name)
	}
	_, err := fmt.Fprintf(w, "invitations not used: %d\n", len(list))
	return err
}

func runHubStation(ctx context.Context, args []string, std cliout.Stdio) error {
	f := newFlags("hub station", std)
	dir := dirFlag(f, "hub node")
	anyway := f.Bool("anyway", false, "with succeed: also when persons or events drop out of the counts")
	from := f.String("from", "", "with succeed: the first month in which the new station counts; empty: this one")
	asJSON := f.Bool("json", false, "answer as JSON")
	words, err := f.parse(args, -1)
	if err != nil {
		return err
	}
	var q url.Values
	switch {
	case len(words) == 1:
		q = url.Values{}
	case len(words) == 2 && (words[1] == "replace" || words[1] == "readmit" || words[1] == "close"):
		q = url.Values{"do": {words[1]}}
	case len(words) == 3 && words[1] == "succeed":
		q = url.Values{"do": {words[1]}, "by": {words[2]}, "from": {*from}, "anyway": {fmt.Sprint(*anyway)}}
	default:
		return cliout.Usagef("hub station takes a number, and then nothing, replace, readmit, close, or succeed NEW")
	}
	q.Set("station", words[0])
	return withControl(ctx, *dir, hubOpener(*dir), func(c *control.Client) error {
		return postAndShow(ctx, c, "/v1/station", q, *asJSON, std.Out, func(w io.Writer, s hubnode.StationAnswer) error {
			_, err := fmt.Fprintf(w, "station %d of commune %s: %s; %d records\n%s\n", s.Station, s.Unit, s.State, s.Watermark, s.Advice)
			return err
		})
	})
}

package main

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"os/user"
	"strconv"
	"text/tabwriter"

	"tramxa/replication/fsm"
	"tramxa/replication/hub"
	"tramxa/service/node/cliout"
	"tramxa/service/node/control"
)

func hubReleaseVerb() verb {
	return verb{name: "release", args: "list|publish BUNDLE|ring NUMBER 1|2|3|stop|resume NUMBER --dir D [--json]",
		about: "releases of the program for the stations: which there are, let one go out ring by ring (1: one in a hundred, 2: one in ten, 3: all), stop it, let it go on", run: runHubRelease}
}

func runHubRelease(ctx context.Context, args []string, std cliout.Stdio) error {
	f := newFlags("hub release", std)
	dir := dirFlag(f, "hub node")
	by := f.String("by", operatorName(), "who does it, for the others to see")
	reason := f.String("reason", "", "why a release is stopped")
	insist := f.Bool("insist", false, "publish although a node of the hub does not answer")
	asJSON := f.Bool("json", false, "answer as JSON")
	words, err := f.parse(args, -1)
	if err != nil {
		return err
	}
	if len(words) == 0 {
		words = []string{"list"}
	}
	return withControl(ctx, *dir, hubOpener(*dir), func(c *control.Client) error {
		q := url.Values{"by": {*by}, "reason": {*reason}}
		switch {
		case words[0] == "list" && len(words) == 1:
			return printOrJSON(ctx, c, "/v1/releases", *asJSON, std.Out, showReleases)
		case words[0] == "publish" && len(words) == 2:
			q.Set("insist", strconv.FormatBool(*insist))
			return sendFile(ctx, c, "/v1/releases", q, words[1], std.Out)
		case words[0] == "ring" && len(words) == 3:
			q.Set("release", words[1])
			q.Set("ring", words[2])
			return c.Call(ctx, http.MethodPost, "/v1/releases/ring", q, nil, std.Out)
		case words[0] == "resume" && len(words) == 2:
			q.Set("release", words[1])
			q.Set("ring", "resume")
			return c.Call(ctx, http.MethodPost, "/v1/releases/ring", q, nil, std.Out)
		}
		return cliout.Usagef("hub release takes: list, publish BUNDLE, ring NUMBER 1|2|3|stop, or resume NUMBER")
	})
}

// operatorName is who the system says is at the keyboard.
func operatorName() string {
	if u, err := user.Current(); err == nil && u.Username != "" {
		return u.Username[:min(len(u.Username), 64)]
	}
	return "operator"
}

func showReleases(w io.Writer, list []hub.ReleaseStatus) error {
	t := tabwriter.NewWriter(w, 2, 8, 2, ' ', 0)
	fmt.Fprintln(t, "release\tversion\tring\tconfirmed\tunder way\trefused\twent back\tparts here\tstate")
	for _, r := range list {
		var all fsm.Tally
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

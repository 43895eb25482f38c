package main

import (
	"context"
	"fmt"
	"io"
	"text/tabwriter"

	"tramxa/replication/province/movers"
	"tramxa/service/node/cliout"
	"tramxa/service/node/control"
)

func hubMovesVerb() verb {
	return verb{name: "moves", args: "--dir D [--json]", about: "households that moved with a slip: who left where, who arrived where, who is still awaited", run: runHubMoves}
}

func runHubMoves(ctx context.Context, args []string, std cliout.Stdio) error {
	f := newFlags("hub moves", std)
	dir := dirFlag(f, "hub node")
	asJSON := f.Bool("json", false, "answer as JSON")
	if _, err := f.parse(args, 0); err != nil {
		return err
	}
	return withControl(ctx, *dir, hubOpener(*dir), func(c *control.Client) error {
		return printOrJSON(ctx, c, "/v1/moves", *asJSON, std.Out, showMoves)
	})
}

func showMoves(w io.Writer, list []movers.Handover) error {
	t := tabwriter.NewWriter(w, 2, 8, 2, ' ', 0)
	fmt.Fprintln(t, "slip\tfrom station\tleft\tpersons\tto station\tarrived\tpersons\tstate")
	for _, m := range list {
		state := "arrived"
		switch {
		case m.Altered:
			state = "not what was signed"
		case m.Also != 0:
			state = fmt.Sprintf("station %d took them in too", m.Also)
		case m.To == 0:
			state = "awaited"
		case m.From == 0:
			state = "from another province, not confirmed"
		}
		fmt.Fprintf(t, "%s\t%d\t%s\t%d\t%d\t%s\t%d\t%s\n", m.Slip, m.From, m.Given, m.Persons, m.To, m.Taken, m.Arrived, state)
	}
	return t.Flush()
}

package main

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"os"

	"tramxa/cmd/tramxa/answer"
	"tramxa/cmd/tramxa/hubnode"
	"tramxa/replication/province/borders"
)

func runHubBorders(ctx context.Context, args []string, std answer.Stdio) error {
	c := newMonthsCall("hub borders", std)
	var o borders.Order
	var station stationList
	c.pass("on", "the first day of a change, or the day to list, such as 2026-07-01")
	c.StringVar(&o.To, "to", "", "the commune afterwards: its code, with kind and name if they are new")
	c.StringVar(&o.Source, "source", "", "the resolution")
	c.Var(&station, "station", "in whose book the list is, where the commune has several")
	c.Func("list", "file with a hamlet, an area (3) or a household (3-12) on each line", func(name string) error {
		b, err := os.ReadFile(name)
		o.List = string(b)
		return err
	})
	words, err := c.parse(args, -1)
	switch {
	case err != nil:
		return err
	case len(words) == 0 || len(words) == 1 && words[0] == "list":
		return askMonths(ctx, c, http.MethodGet, "/v1/borders", showBorders)
	case len(words) == 2 && words[0] == "remove":
		c.query.Set("id", words[1])
		return askMonths(ctx, c, http.MethodDelete, "/v1/borders", func(w io.Writer, _ any) { fmt.Fprintln(w, "taken back:", words[1]) })
	case len(words) < 2 || o.To == "" || !c.query.Has("on") || len(station) > 1:
		return answer.Usagef("hub borders takes: list, remove ID, or merge, split or rename with codes, --to and --on")
	}
	if o.Kind, o.From, o.Day = borders.Kind(words[0]), words[1:], c.query.Get("on"); len(station) == 1 {
		o.Station = station[0]
	}
	b, err := json.Marshal(o)
	if err != nil {
		return err
	}
	c.body = bytes.NewReader(b)
	return askMonths(ctx, c, http.MethodPost, "/v1/borders", showBorderChange)
}

func showBorders(w io.Writer, b hubnode.Borders) {
	fmt.Fprintf(w, "code\tcommune on %s\tstations\n", b.Day)
	for _, c := range b.Communes {
		fmt.Fprintf(w, "%s\t%s\t%v\n", c.Code, c.Title(), c.Stations)
	}
	for _, c := range b.Changes {
		showBorderChange(w, c)
	}
}

func showBorderChange(w io.Writer, c borders.Change) {
	fmt.Fprintf(w, "change %s: %s %s", c.ID, c.Day, c.Kind)
	for _, u := range c.From {
		fmt.Fprint(w, " ", u.Code)
	}
	if fmt.Fprintf(w, " to %s %s", c.To.Code, c.To.Title()); c.Station != 0 {
		fmt.Fprintf(w, ", %d households of station %d", c.Listed, c.Station)
	}
	fmt.Fprintln(w)
}

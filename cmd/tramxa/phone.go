package main

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"os"
	"text/tabwriter"

	"tramxa/service/node/cliout"
	"tramxa/service/node/control"
	"tramxa/service/node/station"
)

func runStationPhone(ctx context.Context, args []string, std cliout.Stdio) error {
	f := newFlags("station phone", std)
	dir := dirFlag(f, "station")
	as := f.String("as", "", "login of the officer who invites or closes")
	health := f.Bool("health", false, "the phone keeps the tables about health too")
	asJSON := f.Bool("json", false, "answer as JSON")
	words, err := f.parse(args, -1)
	if err != nil {
		return err
	}
	if len(words) == 0 {
		words = []string{"list"}
	}
	return stationVerbControl(ctx, *dir, std, func(c *control.Client) error {
		q := url.Values{"as": {*as}}
		switch {
		case words[0] == "list" && len(words) == 1:
			return printOrJSON(ctx, c, "/v1/phones", *asJSON, std.Out, showPhones)
		case words[0] == "invite" && len(words) == 2:
			if q.Set("user", words[1]); *health {
				q.Set("health", "1")
			}
			return c.Call(ctx, http.MethodPost, "/v1/phones", q, nil, std.Out)
		case words[0] == "close" && len(words) == 2:
			q.Set("id", words[1])
			return c.Call(ctx, http.MethodPost, "/v1/phones/close", q, nil, std.Out)
		case words[0] == "take" && len(words) == 2:
			file, err := os.Open(words[1])
			if err != nil {
				return err
			}
			defer file.Close()
			return c.Call(ctx, http.MethodPost, "/v1/phones/letters", nil, file, std.Out)
		}
		return cliout.Usagef("station phone takes: list, invite LOGIN, close ID, or take FILE")
	})
}

func showPhones(w io.Writer, list []station.PhoneLine) error {
	t := tabwriter.NewWriter(w, 2, 8, 2, ' ', 0)
	fmt.Fprintln(t, "id\tcollaborator\tphone\tstate\tlast letter\trows that came late")
	for _, p := range list {
		fmt.Fprintf(t, "%.8s\t%s\t%s\t%s\t%s\t%d\n", p.ID, p.User, p.Device, p.State, cliout.ShortTime(p.Heard.Local()), p.Late)
	}
	return t.Flush()
}

package main

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"os"

	"tramxa/appliance/lib/tablereader"
	"tramxa/replication/province/borders"
	"tramxa/service/node/cliout"
	"tramxa/service/node/control"
	"tramxa/service/node/hubnode"
)

func runHubBorders(ctx context.Context, args []string, std cliout.Stdio) error {
	c := newMonthsCall("hub borders", std)
	var o borders.Order
	var station stationList
	c.pass("on", "the first day of a change, or the day to list, such as 2026-07-01")
	c.StringVar(&o.To, "to", "", "the commune afterwards: its code, with kind and name if they are new")
	c.StringVar(&o.Source, "source", "", "the resolution")
	c.Var(&station, "station", "in whose book the list is, where the commune has several")
	listFile := c.String("list", "", "text or Excel file: a hamlet, an area (3) or a household (3-12) on each line, or columns Địa bàn and Hộ số")
	preview := c.Bool("preview", false, "show the change, and write nothing")
	words, err := c.parse(args, -1)
	switch {
	case err != nil:
		return err
	case len(words) == 0 || len(words) == 1 && words[0] == "list":
		return askMonths(ctx, c, http.MethodGet, "/v1/borders", showBorders)
	case words[0] == "remove" && *preview:
		return cliout.Usagef("--preview goes with merge, split and rename")
	case len(words) == 2 && words[0] == "remove":
		c.query.Set("id", words[1])
		return askMonths(ctx, c, http.MethodDelete, "/v1/borders", func(w io.Writer, _ any) { fmt.Fprintln(w, "taken back:", words[1]) })
	case len(words) < 2 || o.To == "" || !c.query.Has("on") || len(station) > 1:
		return cliout.Usagef("hub borders takes: list, remove ID, or merge, split or rename with codes, --to and --on")
	}
	if o.Kind, o.From, o.Day = borders.Kind(words[0]), words[1:], c.query.Get("on"); len(station) == 1 {
		o.Station = station[0]
	}
	result := borderResult{Preview: *preview}
	if *listFile != "" {
		list, err := readBorderList(*listFile)
		if err != nil {
			return err
		}
		o.List, result.Review = list.String(), &list.Review
	}
	path := "/v1/borders"
	if *preview {
		path += "/preview"
	}
	body, err := json.Marshal(o)
	if err != nil {
		return err
	}
	var out bytes.Buffer
	err = withControl(ctx, *c.dir, hubOpener(*c.dir), func(node *control.Client) error {
		return node.Call(ctx, http.MethodPost, path, nil, bytes.NewReader(body), &out)
	})
	if err != nil {
		return err
	}
	if err := json.Unmarshal(out.Bytes(), &result.Change); err != nil {
		return err
	}
	if *c.asJSON {
		return cliout.WriteJSON(std.Out, result)
	}
	result.show(std.Out)
	return nil
}

func readBorderList(name string) (borders.List, error) {
	file, err := os.Open(name)
	if err != nil {
		return borders.List{}, cliout.Usagef("--list: %v", err)
	}
	defer file.Close()
	return borders.ReadList(file)
}

// borderResult is the output of merge, split and rename.
type borderResult struct {
	borders.Change
	Preview bool                `json:"preview,omitempty"`
	Review  *tablereader.Review `json:"review,omitempty"` // of the list
}

func (r borderResult) show(w io.Writer) {
	showBorderChange(w, r.Change)
	if r.Review != nil {
		fmt.Fprintf(w, "%d of %d rows taken: %d whole areas, %d single households\n", r.Review.Records, r.Review.Rows, len(r.Areas), len(r.Households))
		for _, note := range r.Review.Notes("en") {
			fmt.Fprintln(w, note)
		}
	}
	if r.Preview {
		fmt.Fprintln(w, "preview: nothing was written")
	}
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

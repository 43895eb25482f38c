package main

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"path/filepath"
	"strings"
	"text/tabwriter"

	"tramxa/appliance/lib/vfs"
	"tramxa/service/node/cliout"
	"tramxa/service/node/control"
	"tramxa/service/node/hubnode"
)

func hubFiguresVerbs() []verb {
	return []verb{
		{name: "figures", args: "[--period 2026] [--commune CODE] [--borders DAY] --dir D [--json]", about: "all indicators of the province or a commune, with counts and intervals", run: runHubFigures},
		{name: "forecast", args: "[--commune CODE] [--borders DAY] --dir D [--json]", about: "persons, first-grade places, screening money and the very old for ten years", run: runHubForecast},
		{name: "yearbook", args: "--out FILE.pdf|FILE.xlsx [--year 2026] [--commune CODE] [--borders DAY] --dir D [--json]", about: "tables, charts and sentences about a year", run: runHubYearbook},
		{name: "outlines", args: "FILE [--borders DAY] --dir D [--json]", about: "import the communes' outlines for the map, from GeoJSON or TopoJSON", run: runHubOutlines},
	}
}

var figureFlagHelp = map[string]string{
	"period":  "2026-03, 2026-Q1, 2026 or 2026-01..2026-05; default: the last twelve months that are over",
	"commune": "code of a commune; default: the whole province",
	"borders": "the day whose borders the communes have; default: today",
	"year":    "default: the last one that is over",
	"out":     "the file to write; it ends with .pdf or .xlsx",
}

// figuresAsked is the command line of one of these verbs.
type figuresAsked struct {
	query  url.Values
	words  []string
	dir    string
	asJSON bool
}

func askFigures(verb string, args []string, std cliout.Stdio, words int, names ...string) (a figuresAsked, err error) {
	f := newFlags(verb, std)
	dir := dirFlag(f, "hub node")
	f.BoolVar(&a.asJSON, "json", false, "answer as JSON")
	a.query = url.Values{}
	for _, name := range names {
		f.Func(name, figureFlagHelp[name], func(value string) error { a.query.Set(name, value); return nil })
	}
	a.words, err = f.parse(args, words)
	a.dir = *dir
	return a, err
}

func runHubFigures(ctx context.Context, args []string, std cliout.Stdio) error {
	a, err := askFigures("hub figures", args, std, 0, "period", "commune", "borders")
	if err != nil {
		return err
	}
	return withControl(ctx, a.dir, hubOpener(a.dir), func(c *control.Client) error {
		return printOrJSON(ctx, c, "/v1/figures?"+a.query.Encode(), a.asJSON, std.Out, showFigures)
	})
}

func showFigures(w io.Writer, a hubnode.FiguresAnswer) error {
	fmt.Fprintf(w, "%s, %s: %d of %d communes complete\n", a.Cover.Place, a.Period, a.Cover.Complete, a.Cover.Communes)
	if len(a.Cover.Missing) > 0 {
		fmt.Fprintln(w, "missing:", a.Cover.Names())
	}
	t := tabwriter.NewWriter(w, 2, 8, 2, ' ', 0)
	for _, i := range a.Indicators {
		value, interval := "–", ""
		if i.Known {
			value = fmt.Sprintf("%.*f %s", i.Decimals, i.Value, i.Unit.Vi)
		}
		if i.Wide() {
			interval = fmt.Sprintf("%.*f … %.*f", i.Decimals, i.Low, i.Decimals, i.High)
		}
		fmt.Fprintf(t, "%s\t%s\t%s\t%s\n", i.Name.Vi, value, interval, i.Name.En)
	}
	return t.Flush()
}

func runHubForecast(ctx context.Context, args []string, std cliout.Stdio) error {
	a, err := askFigures("hub forecast", args, std, 0, "commune", "borders")
	if err != nil {
		return err
	}
	return withControl(ctx, a.dir, hubOpener(a.dir), func(c *control.Client) error {
		return printOrJSON(ctx, c, "/v1/forecast?"+a.query.Encode(), a.asJSON, std.Out, showForecast)
	})
}

func showForecast(w io.Writer, a hubnode.ForecastAnswer) error {
	t := tabwriter.NewWriter(w, 2, 8, 2, ' ', 0)
	fmt.Fprintln(t, "end of\tpersons\tlow\thigh\tbirths\tfirst grade\tscreening, đồng\t60+\t80+")
	for _, y := range a.Years {
		fmt.Fprintf(t, "%s\t%d\t%d\t%d\t%d\t%d\t%d\t%d\t%d\n", y.End, y.Persons, y.Low, y.High, y.Births, y.FirstGrade, y.Screening, y.Elderly, y.Oldest)
	}
	return t.Flush()
}

func runHubYearbook(ctx context.Context, args []string, std cliout.Stdio) error {
	a, err := askFigures("hub yearbook", args, std, 0, "out", "year", "commune", "borders")
	if err != nil {
		return err
	}
	name := a.query.Get("out")
	ending := strings.ToLower(filepath.Ext(name))
	if ending != ".pdf" && ending != ".xlsx" {
		return cliout.Usagef("--out names a file that ends with .pdf or .xlsx")
	}
	a.query.Set("format", ending[1:])
	var file bytes.Buffer
	err = withControl(ctx, a.dir, hubOpener(a.dir), func(c *control.Client) error {
		return c.Call(ctx, http.MethodGet, "/v1/yearbook", a.query, nil, &file)
	})
	if err != nil {
		return err
	}
	if err := vfs.WriteOutputFile(name, file.Bytes(), 0o644); err != nil {
		return err
	}
	if a.asJSON {
		return cliout.WriteJSON(std.Out, map[string]any{"file": name, "bytes": file.Len()})
	}
	_, err = fmt.Fprintln(std.Out, "the yearbook is in", name)
	return err
}

func runHubOutlines(ctx context.Context, args []string, std cliout.Stdio) error {
	a, err := askFigures("hub outlines", args, std, 1, "borders")
	if err != nil {
		return err
	}
	return withControl(ctx, a.dir, hubOpener(a.dir), func(c *control.Client) error {
		return sendFile(ctx, c, "/v1/outlines", a.query, a.words[0], std.Out)
	})
}

package main

import (
	"context"
	"io"
	"maps"
	"net/http"
	"net/url"

	"tramxa/service/node/cliout"
	"tramxa/service/node/control"
)

// reportFlags are the flags of 'station report' and 'hub report'.
type reportFlags struct {
	*flags
	dir                           *string
	period, area, hamlet, station *string
	collaborator, lang            *string
	form, format                  *string
	json, csv                     *bool
	place                         url.Values // of the hub
}

func newReportFlags(name, what string, io cliout.Stdio) *reportFlags {
	f := newFlags(name, io)
	r := &reportFlags{flags: f, dir: dirFlag(f, what)}
	r.period = f.String("period", "", "month (2026-03), quarter (2026-Q1), year (2026) or span of months (2026-01..2026-05)")
	r.form = f.String("form", "", "01-DSX, 02-DSX or 03-DSX; empty: the one for such a period")
	f.StringVar(r.form, "layout", "", "one edition of a form, for any period: 01-DSX/2022-03 has the rows used until 2025")
	r.area = f.String("area", "", "id of one area (địa bàn)")
	r.hamlet = f.String("hamlet", "", "one hamlet, by its current or a former name")
	r.collaborator = f.String("collaborator", "", "number of one collaborator: her user number, or the one in the address of her page")
	r.station = f.String("station", "", "one station; empty: all together (hub only)")
	r.lang = f.String("lang", "vi", "vi or en, of the text form")
	r.format = f.String("format", "text", "text, json, csv, xlsx or pdf")
	r.json = f.Bool("json", false, "the same as --format json")
	r.csv = f.Bool("csv", false, "the same as --format csv")
	if r.place = (url.Values{}); what == "hub node" {
		communeFlag(f, r.place)
		f.Func("borders", "the day whose borders count, such as 2025-06-30; else the last day of the period", func(s string) error {
			r.place.Set("borders", s)
			return nil
		})
	}
	return r
}

func (r *reportFlags) query() url.Values {
	q := url.Values{"period": {*r.period}, "area": {*r.area}, "hamlet": {*r.hamlet},
		"collaborator": {*r.collaborator}, "station": {*r.station}, "lang": {*r.lang}, "form": {*r.form}, "format": {*r.format}}
	maps.Copy(q, r.place)
	switch {
	case *r.json:
		q.Set("format", "json")
	case *r.csv:
		q.Set("format", "csv")
	}
	return q
}

// fetchReport runs a report verb against a directory.
func fetchReport(ctx context.Context, r *reportFlags, args []string, open func(dir string) control.Opener) error {
	if _, err := r.parse(args, 0); err != nil {
		return err
	}
	if *r.period == "" {
		return cliout.Usagef("--period is needed, for example --period 2026-03")
	}
	return withControl(ctx, *r.dir, open(*r.dir), func(c *control.Client) error {
		return c.Call(ctx, http.MethodGet, "/v1/report", r.query(), nil, r.io.Out)
	})
}

// withControl reaches or opens dir, calls fn, and closes what it opened.
func withControl(ctx context.Context, dir string, open control.Opener, fn func(*control.Client) error) (err error) {
	c, err := control.Open(ctx, dir, open)
	if err != nil {
		return err
	}
	defer func() {
		if e := c.Close(); err == nil {
			err = e
		}
	}()
	return fn(c)
}

// printOrJSON gets path and shows it: the JSON as it is, or as lines by show.
func printOrJSON[T any](ctx context.Context, c *control.Client, path string, asJSON bool, out io.Writer, show func(io.Writer, T) error) error {
	if asJSON {
		return c.Call(ctx, http.MethodGet, path, nil, nil, out)
	}
	var v T
	if err := c.Get(ctx, path, nil, &v); err != nil {
		return err
	}
	return show(out, v)
}

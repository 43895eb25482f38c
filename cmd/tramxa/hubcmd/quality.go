package hubcmd

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"path/filepath"
	"strings"

	"github.com/spf13/cobra"

	"tramxa/appliance/fieldwork/sample"
	"tramxa/appliance/lib/vfs"
	"tramxa/appliance/reporting/completeness"
	"tramxa/cmd/internal/cli"
	"tramxa/cmd/tramxa/nodecli"
	"tramxa/replication/province/quality"
	"tramxa/service/node/cliout"
	"tramxa/service/node/control"
	"tramxa/service/node/op"
)

func Quality(std cliout.Stdio) *cobra.Command {
	cmd, f := cli.New("quality", "Show each commune's error rates, missing values and late events", "--out chat-luong.xlsx --dir hub")
	q := url.Values{}
	queryFlag(f, q, "round", "`id` of a round of 'hub sample' (default: each commune's newest)")
	return reportCommand(cmd, std, q, "/v1/quality", showQuality)
}

func Programme(std cliout.Stdio) *cobra.Command {
	cmd, f := cli.New("programme", "Show a year's communes online, collaborators on phones and agencies using the data", "--year 2026 --dir hub")
	q := url.Values{}
	queryFlag(f, q, "year", "the `year` (default: this year)")
	return reportCommand(cmd, std, q, "/v1/programme", showProgramme)
}

// reportCommand makes cmd print the report at path, or write it to the workbook that --out names.
func reportCommand[T any](cmd *cobra.Command, std cliout.Stdio, q url.Values, path string, show func(io.Writer, T)) *cobra.Command {
	f := cmd.PersistentFlags()
	c, out := nodecli.NewHubCall(f, std), f.String("out", "", "write the tables to this .xlsx `file`")
	return cli.Run(cmd, func(ctx context.Context, _ []string) error {
		if *out == "" {
			return nodecli.Show(ctx, c, "GET "+path, q, op.Table(show))
		}
		if !strings.EqualFold(filepath.Ext(*out), ".xlsx") {
			return cliout.Usagef("--out must name a file that ends in .xlsx")
		}
		q.Set("format", "xlsx")
		var file bytes.Buffer
		err := c.With(ctx, func(node *control.Client) error { return node.Call(ctx, http.MethodGet, path, q, nil, &file) })
		if err == nil {
			err = vfs.WriteOutputFile(*out, file.Bytes(), 0o644)
		}
		if err != nil {
			return err
		}
		if *c.JSON {
			return cliout.WriteJSON(c.Out, map[string]any{"file": *out, "bytes": file.Len()})
		}
		_, err = fmt.Fprintln(c.Out, "the tables are in", *out)
		return err
	})
}

func showQuality(w io.Writer, o quality.Overview) {
	figures := func(s *sample.Summary, c *completeness.Counts) (cells string) {
		var rates sample.Rates
		var counts completeness.Counts
		if s != nil {
			rates = s.Rates
		}
		if c != nil {
			counts = *c
		}
		for _, r := range []*sample.Rate{rates.All, rates.Missed, rates.Duplicated, rates.OutOfScope, rates.WrongData} {
			if r == nil {
				cells += "\tunknown"
			} else {
				cells += fmt.Sprintf("\t%.1f (%.1f-%.1f)", r.Value, r.Low, r.High)
			}
		}
		for _, share := range []completeness.Share{counts.Any, counts.Late} {
			if x, ok := share.Percent(); ok {
				cells += fmt.Sprintf("\t%.1f", x)
			} else {
				cells += "\tunknown"
			}
		}
		return cells
	}
	fmt.Fprintln(w, "code\tcommune\tsample\tall errors\tmissed\tduplicated\tout of scope\twrong data\tmissing values\tlate events")
	for _, c := range o.Communes {
		state := strings.ReplaceAll(string(c.State), "_", " ")
		if s := c.Sample; s != nil {
			state += fmt.Sprintf(", %d/%d households, %d/%d segments", s.Resolved, s.Households, s.Walked, s.Segments)
			if !s.Representative {
				state += ", not in the total"
			}
		}
		if c.State != quality.NotJoined {
			fmt.Fprintf(w, "%s\t%s\t%s%s\n", c.Code, c.Title(), state, figures(c.Sample, c.Completeness))
		}
	}
	t := o.Total
	fmt.Fprintf(w, "total\t\t%d of %d communes%s\n", len(t.Covers), t.Communes, figures(t.Sample, t.Completeness))
	fmt.Fprintf(w, "Figures are percentages, with 95%% intervals. Missing values and late events cover the %d communes that have joined.\n", t.Joined)
	showComparisons(w, o.Communes)
}

// showComparisons prints the communes' completeness by other offices' lists, if there are any.
func showComparisons(w io.Writer, communes []quality.Commune) {
	var rows strings.Builder
	for _, commune := range communes {
		for _, book := range commune.Lists {
			for _, c := range book.Comparisons {
				value := "unknown"
				if e := c.Estimate; e != nil {
					value = fmt.Sprintf("%.1f (%.1f-%.1f)", 100*e.Value, 100*e.Low, 100*e.High)
				}
				fmt.Fprintf(&rows, "%s\t%d\t%s\t%s\t%s\t%s\t%s\t%s\n", commune.Code, book.Station, c.Event, c.Source, c.From, c.To, c.Date, value)
			}
		}
	}
	if rows.Len() > 0 {
		fmt.Fprintf(w, "\ncode\tstation\tevent\tsource\tfrom\tto\tcompared\tcompleteness\n%sLists that copy each other overstate completeness.\n", &rows)
	}
}

func showProgramme(w io.Writer, p quality.Programme) {
	text := func(s quality.Share) string {
		switch {
		case s.Count == nil:
			return "unknown"
		case s.Of == nil:
			return fmt.Sprintf("%d of an unknown number; see 'tramxa hub units'", *s.Count)
		case s.Percent == nil:
			return fmt.Sprint(*s.Count)
		}
		return fmt.Sprintf("%d of %d (%.1f%%)", *s.Count, *s.Of, *s.Percent)
	}
	fmt.Fprintf(w, "%d, as of %s\n", p.Year, p.AsOf)
	fmt.Fprintf(w, "communes online\t%s\tsent their book or reported a month of the year\n", text(p.Online))
	fmt.Fprintf(w, "collaborators on phones\t%s\thave a paired phone, in the %d communes that list collaborators\n", text(p.Phones), p.PhoneCommunes)
	fmt.Fprintf(w, "agencies using the data\t%s\tread data, of those with a valid token\n", text(p.Agencies))
}

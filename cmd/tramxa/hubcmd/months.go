package hubcmd

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"net/url"
	"strings"

	"github.com/spf13/cobra"

	"tramxa/cmd/internal/cli"
	"tramxa/cmd/tramxa/nodecli"
	"tramxa/replication/province/submissions"
	"tramxa/service/node/process/cliout"
	"tramxa/service/node/process/op"
)

func (o Office) Board(std cliout.Stdio) *cobra.Command {
	cmd, f := cli.New("board", "Show each commune's month, quarter or year: open, closed, signed or late, and why", "--period 2026-03 --dir "+o.Level)
	c, q := o.call(f, std, url.Values{})
	queryFlag(f, q, "period", "a quarter, a year or a `month` such as 2026-03 (default: last month)")
	return cli.Run(cmd, func(ctx context.Context, _ []string) error {
		return nodecli.Show(ctx, c, "GET /v1/board", q, op.Table(func(w io.Writer, b submissions.Board) {
			showMonthBoard(w, b)
			for _, o := range b.Outstanding { // not in the table, whose lines scripts take for communes
				fmt.Fprintf(std.Err, "outstanding: %s, %s, communes: %d\n", o.Period, strings.ReplaceAll(string(o.Need), "_", " "), o.Communes)
			}
		}))
	})
}

func showMonthBoard(w io.Writer, b submissions.Board) {
	var borders string
	if b.OldBorders {
		borders = ", borders as of " + b.Cover.Borders.String()
	}
	var paper string
	if n := b.Cover.States.PaperProvinces; n > 0 {
		paper = fmt.Sprintf(", provinces on paper: %d", n)
	}
	if n := b.Cover.States.Paper - b.Cover.States.PaperProvinceCommunes; n > 0 {
		paper += fmt.Sprintf(", communes on paper: %d", n)
	}
	fmt.Fprintf(w, "%s: %d of %d communes complete, due %s%s%s\ncode\tcommune\tstation\tmonth\tnotes\n",
		cmp.Or(b.Period, b.Month.String()), b.Cover.Reported(), b.Cover.Communes, b.Due, borders, paper)
	for _, r := range b.Rows {
		if len(r.Stations) != 1 {
			notes := monthNotes(r.Paper, submissions.Station{Late: r.Overdue, Reasons: r.Reasons, EditionDue: r.EditionDue, EditionUnknown: r.EditionUnknown})
			notes = strings.TrimPrefix(strings.Join(append([]string{notes}, issuedNotes(b, r)...), ", "), ", ")
			fmt.Fprintf(w, "%s\t%s\t\t%s\t%s\n", r.Code, r.Title(), r.State, notes)
		}
		for _, s := range r.Stations {
			notes := monthNotes(r.Paper, s)
			if r.Unconfirmed {
				notes = strings.TrimPrefix(notes+", not confirmed by the province", ", ")
			}
			fmt.Fprintf(w, "%s\t%s\t%d\t%s\t%s\n", r.Code, r.Title(), s.Station, s.State, notes)
		}
		if r.NeedsCall() && r.Contact.Phone != "" {
			fmt.Fprintf(w, "%s\t%s\t\t\tcall %s\n", r.Code, r.Title(), strings.TrimSpace(r.Contact.Name+" "+r.Contact.Phone))
		}
	}
}

// issuedNotes describes what the provinces of a row on the nation's board have signed.
func issuedNotes(b submissions.Board, r submissions.Row) (notes []string) {
	if r.PaperUnused {
		notes = append(notes, "paper report not used")
	}
	for _, issued := range r.Issued {
		var prefix string
		if issued.Province != r.Code {
			prefix = issued.Name + " "
		}
		if issued.Period != b.Period {
			prefix += issued.Period + " "
		}
		for _, e := range issued.Editions {
			note := fmt.Sprintf("%sedition %d signed on %s", prefix, e.Number, e.Date)
			if !e.Complete {
				note += " (incomplete)"
			}
			if e.Reason != "" {
				note += fmt.Sprintf(" %q", e.Reason)
			}
			if e.Lost {
				note += " (the hub no longer has it)"
			}
			notes = append(notes, note)
		}
		if n := len(issued.Differs); n > 0 {
			notes = append(notes, fmt.Sprintf("%slines of the live sum that differ: %d", prefix, n))
		}
	}
	return notes
}

func monthNotes(paper *submissions.PaperFiling, s submissions.Station) string {
	var notes []string
	if s.Late {
		notes = append(notes, "late")
	}
	for _, why := range s.Reasons {
		notes = append(notes, strings.ReplaceAll(string(why), "_", " "))
	}
	if paper != nil && paper.Complete {
		notes = append(notes, "on paper")
	} else if paper != nil {
		notes = append(notes, "on paper but incomplete")
	}
	if s.Differs > 0 {
		notes = append(notes, fmt.Sprintf("%d signed lines differ", s.Differs))
	}
	if s.EditionDue {
		notes = append(notes, "new edition due")
	} else if s.EditionUnknown {
		notes = append(notes, "unknown whether a new edition is due")
	}
	for _, o := range s.Odd {
		notes = append(notes, fmt.Sprintf("%d %s (usually %.1f)", o.Count, o.Term, o.Usual))
	}
	return strings.Join(notes, ", ")
}

package papercmd

import (
	"context"
	"fmt"
	"io"

	"tramxa/appliance/population"
	"tramxa/replication/province/paperentry"
	"tramxa/replication/province/submissions"
	"tramxa/service/node/process/cliout"
	"tramxa/service/node/process/op"
)

func (s Server) listBookStarts(ctx context.Context, _ struct{}) ([]paperentry.BookStart, error) {
	return paperentry.ListBookStarts(ctx, s.Office)
}

func (s Server) setBookStart(ctx context.Context, q struct {
	Commune string `name:"commune" arg:""`
	When    string `name:"when" arg:""`
}) (paperentry.BookStart, error) {
	rule := paperentry.BookRule(q.When)
	var from population.Period
	if rule != paperentry.Always && rule != paperentry.NotYet && rule != paperentry.Undecided {
		month, err := population.ParsePeriod(q.When)
		if err != nil {
			return paperentry.BookStart{}, cliout.Usagef("%q: give a month such as 2026-07, or always, not-yet or unset", q.When)
		}
		rule, from = paperentry.FromMonth, month
	}
	if err := paperentry.SetBookStart(ctx, s.Office, s.Console, q.Commune, rule, from); err != nil {
		return paperentry.BookStart{}, err
	}
	return paperentry.ReadBookStart(ctx, s.Office, q.Commune)
}

var bookRuleTexts = map[paperentry.BookRule]string{
	paperentry.Undecided: "not decided: closed books count",
	paperentry.Always:    "the book counts",
	paperentry.FromMonth: "paper counts, and the book from ",
	paperentry.NotYet:    "paper counts, and the book does not yet",
}

func showBookStart(w io.Writer, s paperentry.BookStart) error {
	return showBookStarts(w, []paperentry.BookStart{s})
}

func showBookStarts(w io.Writer, list []paperentry.BookStart) error {
	err := op.Table(func(w io.Writer, list []paperentry.BookStart) {
		for _, s := range list {
			fmt.Fprintf(w, "%s\t%s\t%s%s\n", s.Commune.Code, s.Commune.Title(), bookRuleTexts[s.Rule], s.From)
		}
		if len(list) == 0 {
			fmt.Fprintln(w, "No commune has a decision or an open question.")
		}
	})(w, list)
	for _, s := range list {
		warnOfDoubt(w, s.Doubt)
	}
	return err
}

// warnOfDoubt prints d and the command that answers it, unless d is nil.
func warnOfDoubt(w io.Writer, d *submissions.Doubt) {
	if d != nil {
		fmt.Fprintf(op.Stderr(w), "warning: %s\n", d.Text().En)
		hintAtAnswer(w, d)
	}
}

func hintAtAnswer(w io.Writer, d *submissions.Doubt) {
	fmt.Fprintf(op.Stderr(w), "hint: the commune is incomplete until you run 'tramxa hub paper book-from %s WHEN' with a month, always or not-yet\n", d.Commune.Code)
}

// bookCommands are the subcommands that only a hub has.
var bookCommands = []op.Op{{
	Use: "books", Short: "List from when the communes' books count", Example: "--dir hub",
	Long:  "List the decisions of 'hub paper book-from', and warn of each book whose population differs by a tenth from a paper report.",
	Route: "GET /v1/paper/books", JSONWarns: true, Action: op.Do(Server.listBookStarts, showBookStarts),
}, {
	Use: "book-from COMMUNE WHEN", Short: "Set the month from which a commune's book counts", Example: "23764 2026-07 --dir hub\n23764 not-yet --dir hub",
	Long: "Set the month from which a commune's book counts. Before it, only the commune's paper reports do.\n" +
		"WHEN is a month, always, not-yet for a pilot, or unset to remove the decision.",
	Route: "POST /v1/paper/book-from", JSONWarns: true, Action: op.Do(Server.setBookStart, showBookStart),
}}

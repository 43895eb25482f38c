package hubcommands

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

func (h Province) listBookStarts(ctx context.Context, _ struct{}) ([]paperentry.BookStart, error) {
	return paperentry.ListBookStarts(ctx, paperentry.AtHub(h.Hub))
}

func (h Province) setBookStart(ctx context.Context, q struct {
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
	office := paperentry.AtHub(h.Hub)
	if err := paperentry.SetBookStart(ctx, office, h.Console, q.Commune, rule, from); err != nil {
		return paperentry.BookStart{}, err
	}
	return paperentry.ReadBookStart(ctx, office, q.Commune)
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

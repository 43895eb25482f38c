package papercmd

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"

	"tramxa/appliance/lib/smallsort"
	"tramxa/replication/province/paperentry"
	"tramxa/service/node/process/cliout"
	"tramxa/service/node/process/op"
)

func (l level) showResults(w io.Writer, results []paperentry.Result) error {
	isPreview := slices.ContainsFunc(results, func(r paperentry.Result) bool { return r.State == paperentry.Ready })
	if isPreview {
		smallsort.StableFunc(results, func(a, b paperentry.Result) int {
			return slices.Index(paperentry.States, a.State) - slices.Index(paperentry.States, b.State)
		})
	}
	open := 0
	for _, r := range results {
		line := fmt.Sprintf("%-11s  %-7s  %s %s  %s %s", r.State, cmp.Or(r.Period, "?"), cmp.Or(r.Commune.Code, "?"), r.Commune.Name, r.File, r.Sheet)
		fmt.Fprintln(w, strings.TrimSpace(line)+paperFigures(r))
		for _, f := range slices.Concat(r.Faults, r.Questions, r.Notes) {
			fmt.Fprintf(w, "  %s\n", f.En)
		}
		if r.Unread > 0 {
			fmt.Fprintln(w, "  If an unused line is a row of the form, name that row, as in --row '21=Số người tảo hôn'.")
		}
		if hint := l.hint(r); hint != "" {
			fmt.Fprintf(w, "  %s\n", hint)
		}
		for _, f := range r.Warnings {
			fmt.Fprintf(op.Stderr(w), "warning: %s %s, %s: %s\n", r.Commune.Code, r.Commune.Name, r.Period, f.En)
		}
		if r.Doubt != nil {
			hintAtAnswer(w, r.Doubt)
		}
		l.warnOfRechecks(w, r.Rechecks)
		if r.State.NeedsUser() {
			open++
		}
	}
	hasDashes := slices.ContainsFunc(results, func(r paperentry.Result) bool { return r.Dashes > 0 && r.Warnings != nil })
	if hasDashes && l.dash(w) == "" {
		fmt.Fprintln(op.Stderr(w), "hint: if a dash means none, repeat with --dash zero")
	}
	if open > 0 {
		return cliout.Refusedf("%d of %d reports need a correction or an answer", open, len(results))
	}
	return nil
}

var figureNames = map[string]string{"births_male": "boys", "births_female": "girls", "end": "population"}

// paperFigures returns the end of a result's line, such as "  births 24 (last 20)  boys ?".
func paperFigures(r paperentry.Result) string {
	var b strings.Builder
	for _, f := range r.Figures {
		value := "?"
		if f.Value != nil {
			value = strconv.Itoa(*f.Value)
		}
		fmt.Fprintf(&b, "  %s %s", cmp.Or(figureNames[f.Name], f.Name), value)
		if f.Previous != nil {
			fmt.Fprintf(&b, " (last %d)", *f.Previous)
		}
	}
	if r.Subtracted {
		b.WriteString("  from running totals")
	}
	return b.String()
}

var holdHints = map[paperentry.Hold]string{
	paperentry.HoldLayout:   "Point at its columns, as in --header-row 5 --column B=label --column D=value.",
	paperentry.HoldMissing:  "If the values are this period's alone, repeat with --running no.",
	paperentry.HoldRunning:  "Repeat with --running yes or --running no.",
	paperentry.HoldNegative: "If so, repeat with --running yes. If the values are this period's alone, use --running no.",
}

func (l level) hint(r paperentry.Result) string {
	switch {
	case !r.State.NeedsUser():
		return ""
	case r.Hold == paperentry.HoldUnfilled:
		return "If the zeros are right, use '" + l.server + " paper enter'."
	case r.Hold != "":
		return holdHints[r.Hold]
	case r.State == paperentry.Unclear:
		return "Import this file with --" + l.sender + " and --period."
	case r.State == paperentry.Unconfirmed:
		return "If so, repeat with --confirm."
	}
	return ""
}

func (l level) warnOfRechecks(w io.Writer, list []paperentry.Recheck) {
	for _, q := range list {
		fmt.Fprintf(op.Stderr(w), "warning: %s\nhint: tramxa %s paper subtract %q --period %s [--keep]\n", q.En, l.server, q.Commune, q.Period)
	}
}

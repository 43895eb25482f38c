package reportpages

import (
	"crypto/sha256"
	"fmt"
	"net/url"
	"slices"
	"strings"

	"tramxa/appliance/population/cellvalue"
	"tramxa/appliance/reporting/formtotals"
	"tramxa/appliance/reporting/report"
	"tramxa/localui"
)

// totalsOf returns the numbers of m by formula: those in input, and the stored ones of the other cells.
func (g *totalsGrid) totalsOf(m report.Months, input map[formtotals.Cell]string) map[string]int {
	totals := make(map[string]int)
	for _, row := range g.rows {
		at := formtotals.Cell{Months: m, Key: row.Key()}
		n, ok := g.stored[at]
		if text, given := input[at]; given {
			n, ok = cellvalue.Number(text)
		}
		if ok {
			totals[row.Formula] = n
		}
	}
	return totals
}

// doubts returns the questions about the totals of m.
func (g *totalsGrid) doubts(w localui.Localizer, m report.Months, input map[formtotals.Cell]string) (list []string) {
	totals := g.totalsOf(m, input)
	for _, e := range formtotals.CheckParts(g.layout(m), totals) {
		list = append(list, w.Text("totals.ask.excess", "parts", strings.Join(e.Parts, " + "), "sum", w.Num(e.Sum), "whole", e.Whole, "n", w.Num(e.Total)))
	}
	for _, d := range formtotals.Doubts(g.layout(m), totals, g.totalsOf(m.Step(-1), input)) {
		list = append(list, d.Text.In(w.Lang))
	}
	return list
}

// periodDoubts is like doubts, but names the period, and asks nothing about one with only the office's figures.
func (g *totalsGrid) periodDoubts(w localui.Localizer, m report.Months, input map[formtotals.Cell]string) (list []string) {
	totals := g.totalsOf(m, input)
	carried := slices.ContainsFunc(g.rows, func(row formtotals.Row) bool {
		_, ok := totals[row.Formula]
		return ok && row.Measure() != report.Figure
	})
	if !carried {
		return nil
	}
	for _, text := range g.doubts(w, m, input) {
		list = append(list, w.PeriodName(m)+": "+text)
	}
	return list
}

// asksField is in every page that can show totalsQuestions. A post without it, as from a script, is saved with warnings.
const asksField = "hoi"

// totalsQuestions holds the questions about the table that no line of a preview asks.
type totalsQuestions struct {
	Doubts    []string
	Token     string // confirms the Doubts
	Confirmed bool
	Later     []localui.OptionView // see laterField
}

// questions returns the questions about a submitted table. from is the upload that filled it, or nil.
func (g *totalsGrid) questions(w localui.Localizer, form url.Values, from *totalsFill) (q totalsQuestions) {
	in := g.input(form)
	for _, m := range g.periods {
		if from != nil && from.fills(m) {
			continue
		}
		accepted := g.periodDoubts(w, m, nil)
		for _, text := range g.periodDoubts(w, m, in.values) {
			if !slices.Contains(accepted, text) {
				q.Doubts = append(q.Doubts, text)
			}
		}
	}
	q.Token = questionToken(q.Doubts)
	q.Confirmed = form.Get("dung") == q.Token
	q.Later = g.laterOptions(w, g.parse(w, &in), form.Get(laterField))
	return q
}

func (q totalsQuestions) areAnswered() bool {
	keepsLater := q.Later == nil || q.Later[len(q.Later)-1].On
	return keepsLater && (q.Doubts == nil || q.Confirmed)
}

// questionToken identifies questions, so that an answer does not hold for others.
func questionToken(questions ...any) string {
	return fmt.Sprintf("%.8x", sha256.Sum256(fmt.Append(nil, questions...)))
}

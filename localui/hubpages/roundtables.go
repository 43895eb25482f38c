package hubpages

import (
	"cmp"
	"slices"
	"strings"

	"tramxa/appliance/clock"
	"tramxa/appliance/fieldwork/round"
	"tramxa/appliance/lib/tablewriter"
	"tramxa/appliance/population"
	"tramxa/appliance/reporting/disclosure"
	"tramxa/localui"
	"tramxa/localui/narrative"
	"tramxa/localui/printout/document"
	"tramxa/localui/roundview"
	"tramxa/replication/province/submissions"
)

// ByPlace is the grouping of a round's result by commune, or at the nation by province.
const ByPlace = "noi"

// A RoundView words the result of a round for pages, files and commands.
type RoundView struct {
	*submissions.Round
	Words localui.Localizer
}

// Who describes the roll.
func (r RoundView) Who() string { return roundview.Who(r.Words, r.shared()) }

// shared returns the definition without a sample size that may be only one province's.
func (r RoundView) shared() *round.Definition {
	d := *r.Definition
	if r.Variants != nil {
		d.Sample = 0
	}
	return &d
}

// Terms returns each province's title, roll, closing day and wording, if they differ.
func (r RoundView) Terms() (list []string) {
	for i, d := range r.Variants {
		list = append(list, r.Words.Text("hubrounds.terms", "province", r.Provinces[i], "title", d.Title, "who", roundview.Who(r.Words, d), "date", d.Closes.Vi()))
		for _, change := range roundview.Reworded(r.Words, d) {
			list = append(list, r.Provinces[i]+": "+change)
		}
	}
	return list
}

// Reworded lists the corrections of the questions.
func (r RoundView) Reworded() []string { return roundview.Reworded(r.Words, r.Definition) }

// Legend returns the wording of the questions.
func (r RoundView) Legend() *roundview.Legend { return roundview.NewLegend(r.Words, r.Definition.Form) }

// Verdict states the result, and how many communes it covers.
func (r RoundView) Verdict() string {
	if r.Result == nil && r.Counting {
		return r.Words.Text("hubrounds.counting")
	}
	if r.Result == nil {
		return r.Words.Text("hubrounds.nothing")
	}
	d := *r.Definition
	if r.AnswersHidden || d.Sample > 0 { // the share of the examined is an answer, and needs a sample's weights
		d.CheckYear = 0
	}
	verdict, _ := roundview.Summary(r.Words, &d, r.Result)
	return verdict + " " + r.covers()
}

// LastCount says when figures that the hub is counting again were counted, or returns "".
func (r RoundView) LastCount() string {
	if r.CountedAt.IsZero() {
		return ""
	}
	return r.Words.Text("hubrounds.counted_at", "time", r.CountedAt.In(clock.Country).Format("15:04 02/01/2006"))
}

func (r RoundView) covers() string {
	return r.Words.Text("hubrounds.covers", "n", r.Words.Num(r.Complete), "of", r.Words.Num(r.Communes))
}

// Method says how to read the tables.
func (r RoundView) Method() string {
	if r.Result == nil {
		return r.Words.Text("hubrounds.signs")
	}
	_, method := roundview.Summary(r.Words, r.Definition, r.Result)
	if r.Definition.Sample > 0 && r.Result.Covered < r.Result.Frame {
		method += " " + r.Words.Text("hubrounds.covered", "n", r.Words.Num(r.Result.Covered))
	}
	return r.Words.Text("hubrounds.signs") + " " + method
}

// A RoundGap names the parts whose figures are missing or incomplete for one reason.
type RoundGap struct{ Reason, Names, Remedy string }

// Gaps returns the parts whose figures are missing or incomplete.
func (r RoundView) Gaps() (list []RoundGap) {
	for _, state := range submissions.RoundStates {
		var names []string
		for _, p := range r.Parts {
			if p.State == state && !state.IsComplete() {
				names = append(names, p.Title())
			}
		}
		if names != nil {
			reason := r.Words.Text("hubrounds.state."+string(state)) + " (" + r.Words.Num(len(names)) + ")"
			list = append(list, RoundGap{reason, strings.Join(names, ", "), r.Words.Locale["hubrounds.remedy."+string(state)]})
		}
	}
	return list
}

// Groupings returns the arguments of Tables other than "".
func (r RoundView) Groupings() []string {
	if r.Definition.Households || r.AnswersHidden {
		return []string{ByPlace}
	}
	return []string{ByPlace, roundview.SexParam, roundview.AgeParam}
}

// groups returns the total, followed by the rows of a grouping. Gaps names the communes without a station.
func (r RoundView) groups(by string) []roundview.Group {
	list := []roundview.Group{{Label: r.Words.Text("rounds.total")}}
	if r.Result != nil {
		list = roundview.Groups(r.Words, r.Result, by)
	}
	if r.Result != nil && r.Complete < r.Communes {
		list[0].Label += " *"
	}
	for _, p := range r.Parts {
		g := roundview.Group{Label: p.Title(), Tally: p.Tally}
		if p.Tally != nil && !p.State.IsComplete() {
			g.Label += " *"
		}
		if by == ByPlace && p.State != submissions.RoundNotJoined {
			list = append(list, g)
		}
	}
	return list
}

// Tables returns the states and answers by one of Groupings. For "", only the states are by place, and
// they come last, because a province has a hundred communes.
func (r RoundView) Tables(by string) []roundview.Table {
	tables := roundview.Tables(r.Words, r.Definition, r.groups(cmp.Or(by, ByPlace)), "")
	switch {
	case r.AnswersHidden || r.Result == nil:
		return tables[:1]
	case by == "":
		return append(roundview.Tables(r.Words, r.Definition, r.groups(""), "")[1:], tables[0])
	}
	return tables
}

// Document returns the Tables as the report of an office.
func (r RoundView) Document(by, office, province string, today population.Date) *document.Document {
	findings := append([]string{r.Verdict()}, r.Terms()...)
	for _, g := range r.Gaps() {
		findings = append(findings, g.Reason+": "+g.Names+".")
	}
	doc := roundview.ReportOf(r.Words, r.shared(), findings, r.Tables(by), r.Method())
	narrative.SetLetterhead(doc, office, province)
	doc.Date = today
	if r.Open || r.Complete < r.Communes {
		doc.Remark = r.Words.Text("hubrounds.provisional")
	}
	return doc
}

// maxZeroChoices is the number of choices above which a sheet omits those that nobody in a group gave.
const maxZeroChoices = 20

// Workbook returns a sheet of states and one for each question, with all groupings and numbers as numbers.
// Under a rule other than disclosure.None it has only counts, because a share or a sum would undo their rounding.
func (r RoundView) Workbook(rule disclosure.Rule) []tablewriter.Table {
	w, exact, groups := r.Words, rule == disclosure.None, r.groups("")
	for _, by := range r.Groupings() {
		groups = append(groups, r.groups(by)[1:]...)
	}
	notes := []string{r.Definition.Title, r.Who(), r.covers(), r.Method()}
	if !exact {
		notes[3] = w.Text("hubrounds.signs") + " " + w.Text("hubrounds.public_rule")
	}
	count := func(n int) tablewriter.Cell {
		if rule.Hides(n) {
			return tablewriter.Cell{Text: w.Text("hubrounds.hidden")}
		}
		return localui.CountCell(rule.Count(n).N)
	}
	estimate := func(e round.Estimate, scale float64) (cells []tablewriter.Cell) {
		for _, x := range []float64{e.Value, e.Low, e.High} {
			if exact && (cells == nil || r.Definition.Sample > 0) {
				cells = append(cells, tablewriter.Cell{Number: true, Value: scale * x, Decimals: 2})
			}
		}
		return cells
	}
	sheet := func(title string, heads []string, rows func(*round.Tally) [][]tablewriter.Cell) tablewriter.Table {
		t := tablewriter.Table{Title: title, Notes: slices.Clone(notes), Heads: append(w.Texts("rounds.group"), heads...)}
		for _, g := range groups {
			if g.Tally == nil {
				t.Rows = append(t.Rows, append(localui.TextCells(g.Label), slices.Repeat(localui.TextCells("?"), len(heads))...))
				continue
			}
			for _, row := range rows(g.Tally) {
				t.Rows = append(t.Rows, append(localui.TextCells(g.Label), row...))
			}
		}
		return t
	}

	heads := w.Texts("rounds.roll")
	for _, name := range round.StateNames {
		heads = append(heads, w.Text("rounds.state."+name))
	}
	if exact {
		heads = append(heads, w.Text("rounds.response")+" (%)")
	}
	book := []tablewriter.Table{sheet(w.Text("rounds.progress"), heads, func(t *round.Tally) [][]tablewriter.Cell {
		row := []tablewriter.Cell{count(t.States.Total())}
		for _, n := range t.States {
			row = append(row, count(n))
		}
		if exact && t.States.Total() > t.States[round.Gone] {
			row = append(row, localui.DecimalCell(100*t.States.ResponseRate()))
		}
		return [][]tablewriter.Cell{row}
	})}
	book[0].Notes = append(book[0].Notes, r.Terms()...)
	for _, g := range r.Gaps() {
		book[0].Notes = append(book[0].Notes, g.Reason+": "+g.Names)
	}
	if r.AnswersHidden {
		return book
	}
	interval := len(estimate(round.Estimate{}, 0))
	for _, it := range r.Definition.Form.Questions() {
		base, choices := roundview.Columns(w, r.Definition, it)
		isNumber := it.Type.IsNumber() && exact
		heads = []string{base}
		if isNumber {
			heads = append(heads, w.Texts("rounds.sum", "rounds.mean", "hubrounds.low", "hubrounds.high")[:1+interval]...)
		} else if len(choices) > 0 {
			heads = append(heads, w.Texts("hubrounds.choice", "hubrounds.count", "hubrounds.share", "hubrounds.low", "hubrounds.high")[:2+interval]...)
		}
		book = append(book, sheet(roundview.Title(w, it, groups[0].Tally), heads, func(t *round.Tally) (rows [][]tablewriter.Cell) {
			if n := t.States[round.Answered]; rule.Hides(n) { // a skipped question would reveal the answer that skips it
				return append(rows, []tablewriter.Cell{count(n)})
			}
			f := roundview.Figures(r.Definition, it, t)
			first := []tablewriter.Cell{count(f.N)}
			if f.N > 0 && isNumber {
				first = append(append(first, tablewriter.Cell{Number: true, Value: f.Mean().Sum, Decimals: 2}), estimate(f.Mean(), 1)...)
			}
			if f.N == 0 || len(choices) == 0 || rule.Hides(f.N) { // the zeros of a small group would reveal its answer
				return append(rows, first)
			}
			for _, c := range choices {
				if e := f.Share(c.Name); e.Sum > 0 || len(choices) <= maxZeroChoices {
					share := estimate(e, 100)
					if exact && roundview.IsCoverage(r.Definition, it) { // it has no interval
						share = share[:1]
					}
					rows = append(rows, slices.Concat(first, []tablewriter.Cell{{Text: c.Label}, count(int(e.Sum))}, share))
				}
			}
			return rows
		}))
	}
	return book
}

package importpages

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"tramxa/appliance/exchange/columnmap"
	"tramxa/appliance/exchange/importer"
	"tramxa/appliance/population"
	"tramxa/localui"
)

// uncertainRow is a row of an uploaded list that matches no person in the book with certainty.
type uncertainRow struct {
	importer.UncertainMatch
	Sheet  string
	Row    int
	Name   string
	Listed string // the other facts of the row that identify the person

	relation population.Code
	head     string // of her household in the file; "" if she is the head, or the list has no households
}

// isOpen reports whether the row is neither matched, added nor skipped.
func isOpen(d importer.UncertainMatch) bool { return d.Chosen == "" && d.Reason != importer.Skipped }

// isDeferred reports whether the row is added, and left to the search for duplicates.
func isDeferred(d importer.UncertainMatch) bool { return d.Chosen == importer.NewRow && !d.Distinct }

// questionOf returns the ID of the question about who the row is.
func questionOf(d importer.UncertainMatch) string { return columnmap.AskLine + strconv.Itoa(d.Line) }

// dropUntouched removes from said the answers that the form had preselected.
func (f *preview) dropUntouched(said columnmap.Mapping) {
	for _, row := range f.result.Doubts {
		shown := row.Chosen
		if isDeferred(row) {
			shown = importer.DeferRow
		}
		if id := questionOf(row); said.Answers[id] == shown {
			delete(said.Answers, id)
		}
	}
}

// splitDuplicates counts the possible duplicates that the preview asks about, and lists those that only the
// page of duplicates can decide.
func (f *preview) splitDuplicates() (asked int, others issueList) {
	lines := make(map[int]bool)
	for _, row := range f.result.Doubts {
		if isDeferred(row) && len(row.Candidates) > 0 {
			lines[row.Line] = true
		}
	}
	for i, d := range f.result.Duplicates {
		switch {
		case d.Other != 0 && lines[d.Line]:
		case i < len(f.Doubles.Lines):
			others.add(f.Doubles.Lines[i])
		default:
			others.N++
		}
	}
	return len(lines), others
}

// answered reports whether the user has decided the row.
func (d uncertainRow) answered() bool {
	return d.Reason == importer.Chosen || d.Reason == importer.Skipped
}

// uncertainRows describes the first maxUncertainRows doubtful rows: the open ones, then those with a
// default, then the decided ones.
func uncertainRows(book *importer.Book, labels *rowLabels, list []importer.UncertainMatch) []uncertainRow {
	rank := func(d importer.UncertainMatch) int {
		switch {
		case isOpen(d) && len(d.Candidates) > 0:
			return 0
		case isOpen(d):
			return 1
		case d.Reason != importer.Chosen && d.Reason != importer.Skipped:
			return 2
		case isDeferred(d):
			return 3
		}
		return 4
	}
	list = slices.Clone(list)
	slices.SortStableFunc(list, func(a, b importer.UncertainMatch) int {
		return cmp.Or(rank(a)-rank(b), cmp.Compare(a.Reason, b.Reason))
	})
	out := make([]uncertainRow, min(len(list), maxUncertainRows))
	byLine := make(map[int]*uncertainRow)
	for i := range out {
		v := &out[i]
		v.UncertainMatch = list[i]
		v.Sheet, v.Row = book.Lines.Locate(v.Line)
		v.Name, v.Listed = labels.of(v.Line)
		byLine[v.Line] = v
	}
	for _, h := range book.Households {
		for k, line := range h.Lines {
			if v := byLine[line]; v != nil && k > 0 {
				v.relation, v.head = h.Members[k].Relation, h.Members[0].Name
			}
		}
	}
	return out
}

func joinFilled(parts ...string) string {
	return strings.Join(slices.DeleteFunc(parts, func(s string) bool { return s == "" }), " · ")
}

type uncertainRowView struct {
	uncertainRow
	Field   string
	Why     string // "" if it is that of the row above
	InBook  string // the only candidate, or ""
	Focus   bool
	Open    bool // the row is neither matched nor skipped
	Options []localui.OptionView
}

// maxUncertainRows bounds the rows of the form. Decided rows move to the end, which reveals the
// next ones.
const maxUncertainRows = 100

// uncertainRowViews returns the rows that the page displays, and those that it folds because they are settled.
func uncertainRowViews(w localui.Localizer, list []uncertainRow) (shown, settled []uncertainRowView) {
	for _, d := range list {
		v := uncertainRowView{uncertainRow: d, Field: "hoi." + questionOf(d.UncertainMatch), Why: importer.ReasonText(d.Reason, w.Lang),
			Open: isOpen(d.UncertainMatch)}
		for _, c := range d.Candidates {
			house := ""
			if c.Number.Number != 0 {
				house = w.Text("household.short", "n", c.Number.String())
			}
			v.Options = append(v.Options, localui.OptionView{Value: c.Ref, Label: joinFilled(c.Name, c.Born.Vi(), c.Hamlet, house, c.Head), On: c.Ref == d.Chosen})
		}
		if d.head != "" {
			v.Listed = joinFilled(d.Listed, d.head, w.Code("relation", d.relation))
		}
		if len(d.Candidates) == 1 {
			c := d.Candidates[0]
			v.InBook = joinFilled(v.Options[0].Label, w.Code("relation", c.Relation))
			// A head is asked about separately, because that decision moves the whole household.
			if d.MayAdd && d.head != "" && !c.Gone && c.Head != d.head {
				v.Options = append(v.Options,
					localui.OptionView{Value: c.Ref + homeSeparator + string(importer.Accept), Label: w.Text("import.one_in_file")},
					localui.OptionView{Value: c.Ref + homeSeparator + string(importer.Reject), Label: w.Text("import.one_in_book")})
			}
		}
		if d.MayAdd { // the form submits untouched rows too, so NewRow must never be the default
			v.Options = append(v.Options,
				localui.OptionView{Value: importer.DeferRow, Label: w.Text("import.defer_row"), On: isDeferred(d.UncertainMatch)},
				localui.OptionView{Value: importer.NewRow, Label: w.Text("import.new_row"), On: d.Distinct})
		}
		v.Options = append(v.Options, localui.OptionView{Value: importer.SkipRow, Label: w.Text("import.skip_row"), On: d.Reason == importer.Skipped})
		to := &shown
		if d.answered() && !isDeferred(d.UncertainMatch) {
			to = &settled
		}
		if n := len(*to); n > 0 && (*to)[n-1].Reason == d.Reason {
			v.Why = ""
		}
		*to = append(*to, v)
	}
	return shown, settled
}

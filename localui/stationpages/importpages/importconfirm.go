package importpages

import (
	"cmp"

	"tramxa/localui"
	"tramxa/localui/sheetgrid"
)

// preview returns the frame that confirms the import. After the import it has only the refused rows.
func (b *importBody) preview(w localui.Localizer) (p localui.Preview) {
	o := cmp.Or(b.Done, b.Coming)
	if o == nil {
		return p
	}
	for _, l := range o.Refused.First() {
		detail := l.Column.In(w.Lang)
		if l.Written != "" {
			detail += ": “" + l.Written + "”"
		}
		p.Refused = append(p.Refused, localui.Refusal{Where: sheetgrid.RowPlace(w, l.Sheet, l.Line), What: l.Name, Href: l.Href, Detail: detail, Why: l.Why.In(w.Lang)})
	}
	p.Omitted, p.Advice = o.Refused.N-len(p.Refused), w.Text("import.refused_correct")
	if b.Done != nil {
		return p
	}

	if b.Holds {
		p.Advice = w.Text("import.refused_about")
	}
	p.Rows = b.listBody
	if b.CanImport {
		p.Verb = b.verb(w)
		p.Quiet = !b.Leads || b.Reading.Asks
		p.Focus = b.Leads && b.Reading.Settled() && !b.Focused && b.Undone == "" // the notice of an undo must stay in view
	}
	return p
}

// verb returns the label of the button that starts the import.
func (b *importBody) verb(w localui.Localizer) string {
	switch o := b.Coming; {
	case b.Begun:
		return w.Text("import.go_on")
	case o.Taken > 0 && o.Changed > 0:
		return w.Text("import.go_both", "n", w.Num(o.Taken), "m", w.Num(o.Changed))
	case o.Taken > 0:
		return w.Text("import.go", "n", w.Num(o.Taken))
	case o.Changed > 0:
		return w.Text("import.go_changes", "n", w.Num(o.Changed))
	default:
		return w.Text("import.go_items", "n", w.Num(o.Written))
	}
}

// hasIssues reports whether the file that writeIssues writes has rows.
func (b *importBody) hasIssues() bool {
	o := cmp.Or(b.Done, b.Coming)
	switch {
	case o == nil || o.TakenBack != 0:
		return false
	case o.Refused.N+o.Lost.N+o.Doubles.N+o.Gone.N > 0:
		return true
	case b.Done != nil:
		return len(o.Unused)+o.Known+o.Open > 0
	}
	return len(b.Groups) > 0
}

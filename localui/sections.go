package localui

import "tramxa/appliance/lib/i18n"

// Progress is a callback that reports the progress of a long task. total is 0 if unknown. It is
// cheap to call often.
type Progress func(stage i18n.Text, done, total int64)

// Section is a titled group of rows in a machine's status report, on a page or in print.
type Section struct {
	Title i18n.Text
	Rows  []Row
}

// Row is one labeled value in a Section, with its rating.
type Row struct {
	Label, Value i18n.Text
	State        string    // "good", "warn", "bad", or "" for no rating
	Hint         i18n.Text // what to do; may be empty
}

// SectionView is a Section of a machine's status report, translated for a template.
type SectionView struct {
	Title string
	Rows  []rowView
}

type rowView struct{ Label, Value, State, Sign, Hint string }

// RowSigns maps each Row.State to a symbol, so that color is not the only cue.
var RowSigns = map[string]string{"good": "✓", "warn": "⚠", "bad": "✕"}

// Sections translates the sections of a status report. bad reports whether any row is rated "bad".
func (w Localizer) Sections(list []Section) (out []SectionView, bad bool) {
	for _, s := range list {
		sv := SectionView{Title: s.Title.In(w.Lang)}
		for _, r := range s.Rows {
			bad = bad || r.State == "bad"
			sv.Rows = append(sv.Rows, rowView{r.Label.In(w.Lang), r.Value.In(w.Lang), r.State, RowSigns[r.State], r.Hint.In(w.Lang)})
		}
		out = append(out, sv)
	}
	return out, bad
}

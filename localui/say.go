package localui

import "tramxa/appliance/lib/i18n"

// Progress takes how far a long work has come; total 0: not known. It may be
// called as often as one likes.
type Progress func(stage i18n.Text, done, total int64)

// Section is a part of a list of facts about a machine, for page and paper.
type Section struct {
	Title i18n.Text
	Rows  []Row
}

// Row is a fact with its judgement.
type Row struct {
	Label, Value i18n.Text
	State        string    // "good", "warn", "bad" or "": no judgement
	Hint         i18n.Text // what to do; may be empty
}

// SectionView is a Section in one language.
type SectionView struct {
	Title string
	Rows  []rowView
}

type rowView struct{ Label, Value, State, Sign, Hint string }

// RowSigns stand beside a judgement, so that it is not told by colour alone.
var RowSigns = map[string]string{"good": "✓", "warn": "⚠", "bad": "✕"}

// Sections words sections for a page; bad says that a row is judged so.
func (w Words) Sections(list []Section) (out []SectionView, bad bool) {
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

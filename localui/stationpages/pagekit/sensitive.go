package pagekit

import (
	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/localui"
)

// IsSensitive reports whether the entry seq, or the one that it amends or annuls, is sensitive,
// and returns the person it concerns.
func IsSensitive(book *register.View, seq uint64) (who population.ID, yes bool) {
	e := book.OriginalEntry(OriginalSeq(book, seq))
	if e == nil || population.SensitivityClass(e) == 0 {
		return 0, false
	}
	if about := population.Subjects(e); len(about) > 0 {
		who = about[0]
	}
	return who, true
}

// MaskNames masks the names in the first column, for lists of health data.
func MaskNames(l *localui.List) {
	row := l.Row
	l.Row = func(i int) []localui.Cell {
		cells := row(i)
		if cells != nil {
			cells[0].Text = localui.MaskName(cells[0].Text)
		}
		return cells
	}
}

// MaskNames abbreviates the persons' names in l and its nested lines, for lists of health entries.
func (l *EntryLine) MaskNames() {
	for i := range l.People {
		l.People[i].Label = localui.MaskName(l.People[i].Label)
	}
	for i := range l.Parts {
		l.Parts[i].MaskNames()
	}
}

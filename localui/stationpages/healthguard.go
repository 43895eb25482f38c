package stationpages

import (
	"context"

	"tramxa/appliance/fieldwork/forms"
	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/localui"
)

// What is known of somebody's health is for who works with it: head and officer, and a
// collaborator for her own areas. Each reading is kept in the access log.
var rolesHealth = []population.Role{population.RoleHead, population.RoleOfficer, population.RoleCollaborator}

// offers reports whether entries of a form can be written at this station: their kind may
// have come with a level that it does not write yet.
func (s *station) offers(f *forms.Form) bool {
	return f != nil && s.writes(f.Kind)
}

// keepsHealth reports whether this station has mục II at all.
func (s *station) keepsHealth() bool { return s.offers(s.forms["tranh-thai"]) }

// sensitive reports whether an entry, or the one that it amends or annuls, is sensitive,
// and about whom it is.
func sensitive(book *register.View, seq uint64) (who population.ID, yes bool) {
	e := book.Written(corrected(book, seq))
	if e == nil || population.ClassOf(e) == 0 {
		return 0, false
	}
	if about := population.About(e); len(about) > 0 {
		who = about[0]
	}
	return who, true
}

// readsEntry lets somebody read an entry by its number; what is sensitive only who may,
// and it is kept that she did.
func (s *station) readsEntry(ctx context.Context, v *localui.Visit, book *register.View, seq uint64) error {
	who, yes := sensitive(book, seq)
	if !yes {
		return nil
	}
	if !mayWrite(v.User) {
		return localui.ErrForbidden
	}
	return s.looked(ctx, v, LookHealth, who)
}

// maskNames hides who stands in a list about health; who needs it opens the person.
func (l *list) maskNames() {
	row := l.Row
	l.Row = func(i int) []listCell {
		cells := row(i)
		if cells != nil {
			cells[0].Text = localui.MaskName(cells[0].Text)
		}
		return cells
	}
}

// maskNames hides whom an entry of a list about health is about.
func (l *entryLine) maskNames() {
	for i := range l.People {
		l.People[i].Label = localui.MaskName(l.People[i].Label)
	}
	for i := range l.Parts {
		l.Parts[i].maskNames()
	}
}

//go:build !js

package territory

import (
	"slices"
	"strings"

	"tramxa/appliance/population"
)

// RenamedBy returns the collaborator to whom e would give another name, and false if there is none. A name applies to
// all her past months too, so a successor's name in its place would give him her pay.
//
// A respelling is not another name. Renaming a user renames the collaborator who has that login.
func (m *Map) RenamedBy(e population.Entry) (Collaborator, bool) {
	var number uint32
	var name string
	switch e := e.(type) {
	case population.CollaboratorDefined:
		number, name = e.Number, e.Name
	case population.UserChanged:
		number, name = e.Number, e.Name
	default:
		return Collaborator{}, false
	}

	old := m.Collaborator(number, Now)
	if old.Number == 0 || isSameName(old.Name, name) || !m.isOrWasCollaborator(old.Number) {
		return Collaborator{}, false
	}

	// A user's entry that repeats the user's name leaves the collaborator's as it is.
	if m.WithEntries(Now, e).Collaborator(old.Number, Now).Name == old.Name {
		return Collaborator{}, false
	}
	return old, true
}

// isSameName reports whether two names differ only in diacritics, case and spaces, as Lò Thị Thư and Lò Thị Thu do.
// One other letter is too much, because Nguyễn Thị Lan and Nguyễn Thị Lam are two women.
func isSameName(a, b string) bool {
	joined := func(name string) string { return strings.ReplaceAll(population.PlainNameKey(name), " ", "") }
	return joined(a) == joined(b)
}

// isOrWasCollaborator reports whether person n is listed as a collaborator, or has ever had an area.
func (m *Map) isOrWasCollaborator(n uint32) bool {
	hadArea := func(a *area) bool { return slices.ContainsFunc(a.terms, func(t term) bool { return t.who == n }) }
	return m.people[n].listed || slices.ContainsFunc(m.order, hadArea)
}

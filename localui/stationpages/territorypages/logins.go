package territorypages

import (
	"net/http"
	"slices"
	"strconv"

	"tramxa/appliance/population"
	"tramxa/appliance/population/territory"
	"tramxa/appliance/register"
	"tramxa/appliance/registrar"
	"tramxa/localui"
)

// CollaboratorWithoutLogin returns the collaborator with the given number if she has no login, and
// otherwise the zero value.
func CollaboratorWithoutLogin(m *territory.Map, number string) territory.Collaborator {
	n, _ := strconv.ParseUint(number, 10, 32)
	if c := m.Collaborator(uint32(n), territory.Now); c.User == 0 {
		return c
	}
	return territory.Collaborator{}
}

// LoginEntries returns the entries that create a user. The login is linked to the collaborator
// with the given number, or else to a collaborator without a login who has the same name and
// one of the chosen areas.
func (s *Pages) LoginEntries(book *register.View, e population.UserCreated, number string) []population.Entry {
	m := book.Territory()
	c := CollaboratorWithoutLogin(m, number)
	for _, id := range e.Areas {
		if holder := m.Area(id, territory.Now).Collaborator; c.Number == 0 && holder.User == 0 && population.StrictNameKey(holder.Name) == population.StrictNameKey(e.Name) {
			c = holder
		}
	}
	if c.Number == 0 || e.Role != population.RoleCollaborator {
		return []population.Entry{e}
	}
	e.Number = uint32(len(book.Users()) + 1)
	c.Name, c.User = e.Name, e.Number
	entries := []population.Entry{e, c.Entry(s.Today())}
	if lost := without(m.AreasOf(c.Number), e.Areas); len(lost) > 0 {
		entries = append(entries, population.AreasAssigned{Areas: lost, Date: s.Today()})
	}
	return entries
}

// UserEntries returns the entries that leave a user with exactly the areas in e. A UserChanged
// entry assigns only the areas that differ from the user's previous entry, so if the areas have
// since changed on another page, an extra entry first brings the list up to date.
func (s *Pages) UserEntries(book *register.View, e population.UserChanged) []population.Entry {
	m, u := book.Territory(), book.User(e.Number)
	held := m.AreasOf(e.Number)
	var entries []population.Entry
	if u != nil && u.Role == population.RoleCollaborator && len(without(held, u.Areas))+len(without(u.Areas, held)) > 0 {
		entries = append(entries, population.UserChanged{Number: u.Number, Name: u.Name, Role: u.Role, Areas: held, Disabled: u.Disabled})
	}
	entries = append(entries, e)
	after := m.WithEntries(s.Today(), entries...)
	passedOn := slices.DeleteFunc(without(held, e.Areas), func(id population.ID) bool { return after.Area(id, territory.Now).Collaborator.Number == 0 })
	if len(passedOn) > 0 && s.CanRecord(population.KindAreasAssigned) { // to a user whose old entry lists it too
		entries = append(entries, population.AreasAssigned{Areas: passedOn, Date: s.Today()})
	}
	return entries
}

// RecordFrom is like Record for entries that build derives from the book. It blocks other changes to
// hamlets and areas until the entries are recorded.
func (s *Pages) RecordFrom(r *http.Request, v *localui.Visit, build func(*register.View) []population.Entry) (registrar.Result, error) {
	s.territoryMu.Lock()
	defer s.territoryMu.Unlock()
	var entries []population.Entry
	err := s.View(r.Context(), func(book *register.View) error {
		entries = build(book)
		return nil
	})
	if err != nil {
		return registrar.Result{}, err
	}
	return s.Record(r, v, entries...)
}

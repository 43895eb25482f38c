package territorypages

import (
	"context"
	"net/http"
	"slices"
	"strconv"

	"tramxa/appliance/access"
	"tramxa/appliance/population"
	"tramxa/appliance/population/territory"
	"tramxa/appliance/register"
	"tramxa/appliance/registrar"
	"tramxa/appliance/users"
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

// AddUser calls m.Add, and blocks other changes to hamlets and areas meanwhile.
func (s *Pages) AddUser(ctx context.Context, m users.Manager, by access.Caller, q users.New) (registrar.Result, error) {
	s.territoryMu.Lock()
	defer s.territoryMu.Unlock()
	_, r, err := m.Add(ctx, by, q)
	return r, err
}

// AddCollaboratorUsers calls users.Manager.AddCollaborators, and blocks other changes to hamlets and areas meanwhile.
func (s *Pages) AddCollaboratorUsers(ctx context.Context, v *localui.Visit) error {
	s.territoryMu.Lock()
	defer s.territoryMu.Unlock()
	return users.Manager{Station: s.Actions(v), Registrar: s.Registrar, Auth: s.Auth}.AddCollaborators(ctx, v.Caller())
}

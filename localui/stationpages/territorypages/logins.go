package territorypages

import (
	"context"
	"net/http"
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

// RecordFrom is like Record for entries that build derives from the book. It blocks other changes to
// hamlets and areas until the entries are recorded.
func (s *Pages) RecordFrom(r *http.Request, v *localui.Visit, build func(*register.View) ([]population.Entry, error)) (registrar.Result, error) {
	s.territoryMu.Lock()
	defer s.territoryMu.Unlock()
	var entries []population.Entry
	err := s.View(r.Context(), func(book *register.View) (err error) {
		entries, err = build(book)
		return err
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

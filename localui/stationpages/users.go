package stationpages

import (
	"cmp"
	"errors"
	"net/http"
	"strconv"
	"strings"

	"tramxa/appliance/auth"
	"tramxa/appliance/population"
	"tramxa/appliance/population/territory"
	"tramxa/appliance/register"
	"tramxa/appliance/registrar"
	"tramxa/localui"
)

// usersBody is who may use the station.
type usersBody struct {
	Users []localui.UserLine
	Roles []localui.OptionView
	Areas []localui.OptionView
	Error string
	Done  string
	New   localui.UserLine
	Key   string
	Min   int
	For   territory.Collaborator // whom the new login is for; Number is 0 for nobody
}

// roleNames are the roles as forms send them.
var roleNames = map[string]population.Role{"1": population.RoleCollaborator, "2": population.RoleOfficer,
	"3": population.RoleHead, "4": population.RoleTechnician, "5": population.RoleAuditor}

func (s *station) users(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	b := usersBody{}
	if q := r.URL.Query().Get("xong"); q != "" {
		b.Done = v.Text("users.done")
	}
	return s.usersShow(w, r, v, http.StatusOK, b)
}

func (s *station) usersShow(w http.ResponseWriter, r *http.Request, v *localui.Visit, status int, b usersBody) error {
	if b.New.RoleCode == "" {
		b.New.RoleCode = "2"
	}
	device, seq, err := s.Auth.NextForm(v.Token)
	if err != nil {
		return err
	}
	b.Key, b.Min = registrar.Key{Device: device, Seq: seq}.String(), auth.MinPassword
	b.Roles = roleOptions(v.Words, b.New.RoleCode)
	accounts := s.Auth.Logins()
	err = s.view(r.Context(), func(book *register.View) error {
		m := book.Territory()
		if b.For = paperOnly(m, r.Form.Get("ctv")); b.For.Number != 0 {
			b.New.Name, b.Roles = cmp.Or(b.New.Name, b.For.Name), roleOptions(v.Words, "1")
		}
		b.Areas = areaOptions(v.Words, book, b.For.Number, append(m.AreasOf(b.For.Number), readAreas(r)...))
		for _, u := range book.Users() {
			_, has := accounts[strings.ToLower(u.Login)]
			code := strconv.Itoa(int(u.Role))
			b.Users = append(b.Users, localui.UserLine{Number: u.Number, Login: u.Login, Name: u.Name, Role: role(v.Words, u.Role), RoleCode: code,
				Roles: roleOptions(v.Words, code), Areas: areaOptions(v.Words, book, u.Number, m.AreasOf(u.Number)), Disabled: u.Disabled, Account: has, Self: u.Number == v.User.Number})
		}
		return nil
	})
	if err != nil {
		return err
	}
	return s.Show(w, v, status, "users", v.Text("users.title"), b)
}

func roleOptions(w localui.Words, on string) []localui.OptionView {
	var out []localui.OptionView
	for _, code := range []string{"2", "1", "3", "5", "4"} {
		out = append(out, localui.OptionView{Value: code, Label: role(w, roleNames[code]), On: code == on})
	}
	return out
}

// paperOnly returns the collaborator with a number if she has no login, else the zero one.
func paperOnly(m *territory.Map, number string) territory.Collaborator {
	n, _ := strconv.ParseUint(number, 10, 32)
	if c := m.Collaborator(uint32(n), territory.Now); c.User == 0 {
		return c
	}
	return territory.Collaborator{}
}

// loginEntries returns the entries for a new user. The login goes to the collaborator that
// the form names, or to one of the same name who works on paper in one of the chosen areas.
func (s *station) loginEntries(book *register.View, e population.UserCreated, number string) []population.Entry {
	m := book.Territory()
	c := paperOnly(m, number)
	for _, id := range e.Areas {
		if holder := m.Area(id, territory.Now).Collaborator; c.Number == 0 && holder.User == 0 && population.Key1(holder.Name) == population.Key1(e.Name) {
			c = holder
		}
	}
	if c.Number == 0 || e.Role != population.RoleCollaborator {
		return []population.Entry{e}
	}
	e.Number = uint32(len(book.Users()) + 1)
	c.Name, c.User = e.Name, e.Number
	entries := []population.Entry{e, c.Entry(s.today())}
	if lost := without(m.AreasOf(c.Number), e.Areas); len(lost) > 0 {
		entries = append(entries, population.AreasAssigned{Areas: lost, Date: s.today()})
	}
	return entries
}

func readAreas(r *http.Request) []population.ID {
	var out []population.ID
	for _, raw := range r.PostForm["areas"] {
		if id, err := population.ParseID(raw); err == nil {
			out = append(out, id)
		}
	}
	return out
}

// userAdd writes a user into the book and gives the first password. When only
// the first of the two succeeded, setting a password does the second.
func (s *station) userAdd(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	f := r.PostForm
	b := usersBody{New: localui.UserLine{Login: strings.ToLower(strings.TrimSpace(f.Get("login"))), Name: strings.TrimSpace(f.Get("name")), RoleCode: f.Get("role")}}
	role, ok := roleNames[b.New.RoleCode]
	if !ok {
		return localui.ErrBadInput
	}
	b.Error = v.PasswordFault(f.Get("password"), b.New.Login, b.New.Name)
	if b.Error != "" {
		return s.usersShow(w, r, v, http.StatusUnprocessableEntity, b)
	}
	a, err := s.recordFrom(r, v, func(book *register.View) []population.Entry {
		return s.loginEntries(book, population.UserCreated{Login: b.New.Login, Name: b.New.Name, Role: role, Areas: readAreas(r)}, f.Get("ctv"))
	})
	if err != nil {
		return err
	}
	if a.Status != registrar.StatusRecorded {
		b.Error = findingsText(a.Findings, v.Lang)
		return s.usersShow(w, r, v, http.StatusUnprocessableEntity, b)
	}
	var number uint32
	err = s.view(r.Context(), func(book *register.View) error {
		number = book.UserByLogin(b.New.Login)
		return nil
	})
	if _, has := s.Auth.Logins()[b.New.Login]; err == nil && !(has && a.Repeat) {
		// An account that is there already is left from a user whom the book does
		// not know any more; its password must not open this one.
		err = s.Auth.Set(r.Context(), number, b.New.Login, f.Get("password"))
	}
	if err != nil {
		return err
	}
	http.Redirect(w, r, "/nguoi-dung?xong=1", http.StatusSeeOther)
	return nil
}

// recordFrom is record for entries that depend on the book.
func (s *station) recordFrom(r *http.Request, v *localui.Visit, build func(*register.View) []population.Entry) (registrar.Answer, error) {
	s.territoryMu.Lock()
	defer s.territoryMu.Unlock()
	var entries []population.Entry
	err := s.view(r.Context(), func(book *register.View) error {
		entries = build(book)
		return nil
	})
	if err != nil {
		return registrar.Answer{}, err
	}
	return s.record(r, v, entries...)
}

// record writes entries under the key of the form.
func (s *station) record(r *http.Request, v *localui.Visit, es ...population.Entry) (registrar.Answer, error) {
	key, err := registrar.ParseKey(r.PostForm.Get("key"))
	if err != nil {
		return registrar.Answer{}, localui.ErrBadInput
	}
	for i, e := range es {
		es[i] = population.Tidy(e)
	}
	a, err := s.o.Registrar.Record(r.Context(), v.User.Number, registrar.Command{Key: key, Entries: es})
	switch {
	case errors.Is(err, registrar.ErrForbidden):
		return a, localui.ErrForbidden
	case errors.Is(err, registrar.ErrBadCommand):
		return a, localui.ErrBadInput
	}
	return a, err
}

// userChange gives name, role, areas and state anew, and ends the user's logins
// so that the change holds at once.
func (s *station) userChange(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	number, err := strconv.ParseUint(r.PathValue("so"), 10, 32)
	role, ok := roleNames[r.PostForm.Get("role")]
	if err != nil || !ok {
		return localui.ErrBadInput
	}
	a, err := s.recordFrom(r, v, func(book *register.View) []population.Entry {
		e := population.UserChanged{Number: uint32(number), Name: r.PostForm.Get("name"), Role: role, Areas: readAreas(r), Disabled: r.PostForm.Get("disabled") != ""}
		if u := book.User(e.Number); u != nil && u.Role == population.RoleCollaborator && role != u.Role {
			e.Areas = nil // she gives up her areas with the role
		}
		return s.userEntries(book, e)
	})
	if err != nil {
		return err
	}
	if a.Status != registrar.StatusRecorded {
		return s.usersShow(w, r, v, http.StatusUnprocessableEntity, usersBody{Error: findingsText(a.Findings, v.Lang)})
	}
	if uint32(number) != v.User.Number {
		s.Auth.EndSessions(uint32(number))
	}
	if s.o.Phones != nil {
		if err := s.o.Phones.Post.CloseRetired(r.Context()); err != nil {
			s.Log.Error("localui: the user's phones will be closed at the next exchange", "error", err)
		}
	}
	http.Redirect(w, r, "/nguoi-dung?xong=1", http.StatusSeeOther)
	return nil
}

// userPassword sets a new password, or the first one of a user of the book who
// has none here (after a restore). The head's own needs the old one.
func (s *station) userPassword(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	number, err := strconv.ParseUint(r.PathValue("so"), 10, 32)
	if err != nil {
		return localui.ErrBadInput
	}
	if uint32(number) == v.User.Number && !s.Entered {
		return s.changeOwnPassword(w, r, v)
	}
	var login, name string
	err = s.view(r.Context(), func(book *register.View) error {
		if u := book.User(uint32(number)); u != nil {
			login, name = u.Login, u.Name
		}
		return nil
	})
	if err != nil {
		return err
	}
	if login == "" {
		return localui.ErrNotFound
	}
	if fault := v.PasswordFault(r.PostForm.Get("password"), login, name); fault != "" {
		return s.usersShow(w, r, v, http.StatusUnprocessableEntity, usersBody{Error: fault})
	}
	if err := s.Auth.Set(r.Context(), uint32(number), login, r.PostForm.Get("password")); err != nil {
		return err
	}
	if uint32(number) == v.User.Number { // her own logins have ended with it
		http.Redirect(w, r, "/dang-nhap", http.StatusSeeOther)
		return nil
	}
	http.Redirect(w, r, "/nguoi-dung?xong=1", http.StatusSeeOther)
	return nil
}

package adminpages

import (
	"cmp"
	"context"
	"errors"
	"net/http"
	"strconv"

	"tramxa/appliance/access"
	"tramxa/appliance/auth"
	"tramxa/appliance/population"
	"tramxa/appliance/population/territory"
	"tramxa/appliance/register"
	"tramxa/appliance/registrar"
	"tramxa/appliance/users"
	"tramxa/localui"
	"tramxa/localui/stationpages/pagekit"
	"tramxa/localui/stationpages/territorypages"
)

type usersBody struct {
	Users []localui.UserLine
	Roles []localui.OptionView
	Areas []localui.OptionView
	Error string
	Done  string
	New   localui.UserLine
	Key   string
	Min   int
	For   territory.Collaborator // collaborator who gets the new login; Number is 0 if none

	Rename *renameForm
}

// renameForm repeats a user's form, with the question whether a collaborator's new name is a successor's.
type renameForm struct {
	Question *territorypages.RenameQuestion
	Action   string
	Typed    []localui.HiddenField
	Date     string // of the handover
}

func newRenameForm(r *http.Request, question *territorypages.RenameQuestion) *renameForm {
	form := &renameForm{Question: question, Action: r.URL.Path, Date: r.PostForm.Get("date")}
	for _, name := range []string{"name", "role", "areas", "disabled"} {
		for _, value := range r.PostForm[name] {
			form.Typed = append(form.Typed, localui.HiddenField{Name: name, Value: value})
		}
	}
	return form
}

var roleNames = map[string]population.Role{"1": population.RoleCollaborator, "2": population.RoleOfficer,
	"3": population.RoleHead, "4": population.RoleTechnician, "5": population.RoleAuditor}

// fewAreas is the number of areas up to which every user's form offers them all. A ward has hundreds of both.
const fewAreas = 12

// fewUsers is the number of users up to which the page has the forms of them all.
const fewUsers = 30

func (s *Pages) users(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	b := usersBody{}
	if q := r.URL.Query().Get("xong"); q != "" {
		b.Done = v.Text("users.done")
	}
	return s.usersShow(w, r, v, http.StatusOK, b)
}

func (s *Pages) usersShow(w http.ResponseWriter, r *http.Request, v *localui.Visit, status int, b usersBody) error {
	b.New.RoleCode = cmp.Or(b.New.RoleCode, "2")
	key, err := s.NewFormKey(v)
	if err != nil {
		return err
	}
	b.Key, b.Min = key, auth.MinPassword
	b.Roles = roleOptions(v.Localizer, b.New.RoleCode)
	open, _ := strconv.ParseUint(r.URL.Query().Get("mo"), 10, 32)
	many := false
	err = s.View(r.Context(), func(book *register.View) error {
		m := book.Territory()
		many = book.User(fewUsers+1) != nil
		if b.For = territorypages.CollaboratorWithoutLogin(m, r.Form.Get("ctv")); b.For.Number != 0 {
			b.New.Name, b.Roles = cmp.Or(b.New.Name, b.For.Name), roleOptions(v.Localizer, "1")
		}
		b.Areas = territorypages.AreaOptions(v.Localizer, book, b.For.Number, append(m.AreasOf(b.For.Number), readAreas(r)...))
		return nil
	})
	if err != nil {
		return err
	}
	err = s.manager(v).List(r.Context(), v.Caller(), func(book *register.View, u *population.User, account bool) {
		line := localui.UserLine{Number: u.Number, Login: u.Login, Name: u.Name, Role: pagekit.RoleName(v.Localizer, u.Role), RoleCode: strconv.Itoa(int(u.Role)),
			Disabled: u.Disabled, Account: account, Self: u.Number == v.User.Number, Open: uint64(u.Number) == open}
		if line.Brief = many && !line.Open; line.Brief {
			b.Users = append(b.Users, line)
			return
		}
		areas := book.Territory().AreasOf(u.Number)
		line.Roles = roleOptions(v.Localizer, line.RoleCode)
		if line.OwnAreas = !line.Open && len(b.Areas) > fewAreas; !line.OwnAreas {
			line.Areas = territorypages.AreaOptions(v.Localizer, book, u.Number, areas)
		} else {
			for _, id := range areas {
				line.Areas = append(line.Areas, localui.OptionView{Value: id.String(), Label: pagekit.AreaNameOn(v.Localizer, book, id, territory.Now), On: true})
			}
		}
		b.Users = append(b.Users, line)
	})
	if err != nil {
		return err
	}
	return s.Show(w, v, status, "users", v.Text("users.title"), b)
}

func roleOptions(w localui.Localizer, on string) []localui.OptionView {
	var out []localui.OptionView
	for _, code := range []string{"2", "1", "3", "5", "4"} {
		out = append(out, localui.OptionView{Value: code, Label: pagekit.RoleName(w, roleNames[code]), On: code == on})
	}
	return out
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

func (s *Pages) manager(v *localui.Visit) users.Manager {
	return users.Manager{Station: s.Actions(v), Registrar: s.Registrar, Auth: s.Auth}
}

func (s *Pages) userAdd(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	f := r.PostForm
	b := usersBody{New: localui.UserLine{Login: f.Get("login"), Name: f.Get("name"), RoleCode: f.Get("role")}}
	role, ok := roleNames[b.New.RoleCode]
	key, err := registrar.ParseKey(f.Get("key"))
	if !ok || err != nil {
		return localui.ErrBadInput
	}
	collaborator, _ := strconv.ParseUint(f.Get("ctv"), 10, 32)
	a, err := s.TerritoryPages.AddUser(r.Context(), s.manager(v), v.Caller(), users.New{Key: key, Password: f.Get("password"), Collaborator: uint32(collaborator),
		UserCreated: population.UserCreated{Login: b.New.Login, Name: b.New.Name, Role: role, Areas: readAreas(r)}})
	renamed, isRenamed := errors.AsType[*users.RenameError](err)
	switch b.Error = v.PasswordRefusal(err); {
	case b.Error != "":
	case isRenamed:
		b.Error = v.Text("users.login_of_other", "name", renamed.Old.Name)
	case errors.Is(err, registrar.ErrBadCommand):
		return localui.ErrBadInput
	case err != nil:
		return err
	case a.Status == registrar.StatusRecorded:
		return s.afterUserSaved(w, r, v)
	default:
		b.Error = pagekit.FindingsText(a.Findings, v.Lang)
	}
	return s.usersShow(w, r, v, http.StatusUnprocessableEntity, b)
}

// afterUserSaved redirects to the page that posted r. The succession page's forms name the leaver, and their
// handover is recorded so that the home page can remind the head of it.
func (s *Pages) afterUserSaved(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	f := r.PostForm
	if !f.Has("nguoi-giao") {
		return localui.Redirect(w, r, "/nguoi-dung?xong=1")
	}
	leaver, successor := auth.NormalizeLogin(f.Get("nguoi-giao")), auth.NormalizeLogin(cmp.Or(f.Get("nguoi-nhan"), f.Get("login")))
	s.BeginSuccession(r.Context(), v.User.Number, leaver, successor)
	return localui.Redirect(w, r, pagekit.SuccessionURL(leaver, successor))
}

// userChange updates a user's name, role, areas and disabled flag, and ends the user's sessions
// so that the change applies immediately.
func (s *Pages) userChange(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	number, err := strconv.ParseUint(r.PathValue("so"), 10, 32)
	role, ok := roleNames[r.PostForm.Get("role")]
	if err != nil || !ok {
		return localui.ErrBadInput
	}

	form := r.PostForm
	edit := users.UserEdit{
		UserChanged: population.UserChanged{Number: uint32(number), Name: form.Get("name"), Role: role, Areas: readAreas(r), Disabled: form.Get("disabled") != ""},
		Answer:      territorypages.RenameAnswer(form),
		From:        territorypages.ParseDay(form.Get("date"), s.Today()),
	}
	var b usersBody
	a, err := s.TerritoryPages.RecordFrom(r, v, func(book *register.View) ([]population.Entry, error) {
		m := book.Territory()
		if old, renamed := m.RenamedBy(edit.UserChanged); renamed { // in case the page is shown again
			b.Rename = newRenameForm(r, territorypages.NewRenameQuestion(v.Localizer, m, old, form))
		}
		return edit.Entries(book, s.Today(), s.CanRecord(population.KindAreasAssigned))
	})
	if err != nil {
		if b.Error, err = territorypages.EditRefusal(v.Localizer, err); err != nil {
			return err
		}
		return s.usersShow(w, r, v, http.StatusUnprocessableEntity, b)
	}
	if a.Status != registrar.StatusRecorded {
		b.Error = pagekit.FindingsText(a.Findings, v.Lang)
		if a.Status == registrar.StatusAsk && edit.Answer == users.Successor { // this page takes no reasons
			b.Error += " " + v.Text("users.hand_over_elsewhere")
		}
		return s.usersShow(w, r, v, http.StatusUnprocessableEntity, b)
	}

	if uint32(number) != v.User.Number {
		s.Auth.EndSessions(uint32(number))
	}
	if err := s.Auth.PruneSlots(); err != nil {
		s.Log.Error("localui: the user's password unlocks the station until the next check", "error", err)
	}
	if s.PhonePost != nil {
		if err := s.PhonePost.RevokeFormerCollaborators(r.Context()); err != nil {
			s.Log.Error("localui: the user's phones will be closed at the next exchange", "error", err)
		}
	}
	return s.afterUserSaved(w, r, v)
}

// userPassword sets a user's password, also for a user who has no account on this machine
// (after a restore). The head must give the old password to change their own.
func (s *Pages) userPassword(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	number, err := strconv.ParseUint(r.PathValue("so"), 10, 32)
	if err != nil {
		return localui.ErrBadInput
	}
	by := v.Caller()
	if s.InPractice { // users do not know the old passwords of the practice commune
		by = access.Console
	} else if uint32(number) == v.User.Number {
		return s.changeOwnPassword(w, r, v)
	}
	var login string
	err = s.View(r.Context(), func(book *register.View) error {
		if u := book.User(uint32(number)); u != nil {
			login = u.Login
		}
		return nil
	})
	if err != nil {
		return err
	}
	if login == "" {
		return localui.ErrNotFound
	}
	err = s.manager(v).SetPassword(r.Context(), by, login, r.PostForm.Get("password"))
	if fault := v.PasswordRefusal(err); fault != "" {
		return s.usersShow(w, r, v, http.StatusUnprocessableEntity, usersBody{Error: fault})
	}
	if err != nil {
		return err
	}
	if uint32(number) == v.User.Number { // Auth.Set has ended this user's sessions
		return localui.Redirect(w, r, "/dang-nhap")
	}
	return localui.Redirect(w, r, "/nguoi-dung?xong=1")
}

// PasswordTodos returns the head's to-do line for users who cannot log in, as after a restore.
func (s *Pages) PasswordTodos(v *localui.Visit, book *register.View) ([]pagekit.Todo, error) {
	if s.InPractice || !access.As(v.User).May(access.Head) {
		return nil, nil
	}
	n := s.missingPasswords(book)
	if n == 0 {
		return nil, nil
	}
	return []pagekit.Todo{{Text: v.Text("users.todo", "n", v.Num(n)), Href: "/nguoi-dung"}}, nil
}

// LacksPasswords implements localui.Site.LacksPasswords.
func (s *Pages) LacksPasswords(ctx context.Context) (lacks bool) {
	err := s.Book.View(ctx, func(book *register.View) error {
		lacks = !s.InPractice && s.missingPasswords(book) > 0
		return nil
	})
	return err == nil && lacks
}

// missingPasswords returns the number of enabled users who have no password. A collaborator needs none for her phone.
func (s *Pages) missingPasswords(book *register.View) (n int) {
	accounts := s.Auth.Logins()
	for _, u := range book.Users() {
		if !u.Disabled && u.Role != population.RoleCollaborator && accounts[auth.NormalizeLogin(u.Login)] == 0 {
			n++
		}
	}
	return n
}

package adminpages

import (
	"errors"
	"net/http"

	"tramxa/appliance/auth"
	"tramxa/localui"
)

type passwordBody struct {
	Login, Error string
	Min          int
	Passphrase   string
}

func (s *Pages) passwordPage(w http.ResponseWriter, _ *http.Request, v *localui.Visit) error {
	return s.passwordShow(w, v, http.StatusOK, "")
}

func (s *Pages) passwordShow(w http.ResponseWriter, v *localui.Visit, status int, fault string) error {
	return s.Show(w, v, status, "password", v.Text("account.password"), passwordBody{v.User.Login, fault, auth.MinPassword, s.passphrase()})
}

func (s *Pages) passwordPost(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	if r.PostForm.Get("password") != r.PostForm.Get("again") {
		return s.passwordShow(w, v, http.StatusUnprocessableEntity, v.Text("first.differ"))
	}
	return s.changeOwnPassword(w, r, v)
}

// changeOwnPassword checks the field "old", sets the field "password" and ends the user's sessions.
func (s *Pages) changeOwnPassword(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	if s.InPractice { // users do not know the passwords of the practice commune
		return localui.ErrForbidden
	}
	password := r.PostForm.Get("password")
	if fault := v.PasswordError(password, v.User.Login, v.User.Name); fault != "" {
		return s.passwordShow(w, v, http.StatusUnprocessableEntity, fault)
	}
	err := s.Auth.ChangePassword(r.Context(), v.Session.Login, r.PostForm.Get("old"), password, localui.ClientIP(r))
	if locked, ok := errors.AsType[*auth.LockedError](err); ok {
		return s.passwordShow(w, v, http.StatusTooManyRequests, v.Text("login.locked", "minutes", int(locked.Wait.Minutes())+1))
	}
	if errors.Is(err, auth.ErrBadCredentials) {
		return s.passwordShow(w, v, http.StatusUnprocessableEntity, v.Text("staff.no.password"))
	}
	if err == nil {
		http.Redirect(w, r, "/dang-nhap", http.StatusSeeOther)
	}
	return err
}

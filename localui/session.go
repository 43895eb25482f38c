package localui

import (
	"context"
	"encoding/json"
	"errors"
	"net/http"
	"strconv"

	"tramxa/appliance/auth"
	"tramxa/appliance/population"
	"tramxa/localui/formguard"
)

// sessionPath tells a page's script who is logged in. Only a POST renews the login.
const sessionPath = "/dang-nhap/phien"

func (s *Site) serveSession(w http.ResponseWriter, r *http.Request) {
	var state struct {
		Active bool   `json:"active"`
		Login  string `json:"login,omitempty"`
	}
	switch login, err := s.currentLogin(r); {
	case err == nil:
		state.Active, state.Login = true, login
	case !isLoginEnded(err):
		http.Error(w, "cannot read the account", http.StatusServiceUnavailable)
		return
	}
	w.Header().Set("Content-Type", "application/json")
	_ = json.NewEncoder(w).Encode(state) // the page may have left
}

// currentLogin returns the login of the request's session, if its account is still enabled.
func (s *Site) currentLogin(r *http.Request) (string, error) {
	c, err := r.Cookie(s.CookieName(r))
	if err != nil {
		return "", auth.ErrSessionEnded
	}
	find := s.Auth.PeekSession
	if r.Method == http.MethodPost {
		find = s.Auth.Session
	}
	sess, err := find(c.Value)
	if err == nil {
		_, err = s.userOf(r.Context(), sess)
	}
	return sess.Login, err
}

func (s *Site) userOf(ctx context.Context, sess auth.Session) (population.User, error) {
	if s.Accounts != nil {
		return s.Accounts.User(sess)
	}
	return s.User(ctx, sess.User, sess.Login)
}

// isLoginEnded reports whether err means that a session has ended, or that its account is disabled.
func isLoginEnded(err error) bool {
	return errors.Is(err, ErrForbidden) || errors.Is(err, auth.ErrSessionEnded)
}

// IsPageLogin reports whether an open page of the real register sent r, to check or restore its user's login.
// The real register must answer even if the browser has since entered the practice commune.
func IsPageLogin(r *http.Request) bool {
	return (r.URL.Path == sessionPath || r.URL.Path == "/dang-nhap") && r.URL.Query().Has(coverParam)
}

// authenticate returns the Visit for a request. Without a session it responds itself and
// returns nil: a GET is redirected to the login, and a POST gets a login page that keeps
// its input. With a form that another user opened, it also returns errOtherUser.
func (s *Site) authenticate(w http.ResponseWriter, r *http.Request, lang string) (*Visit, error) {
	token, sess, err := s.session(r)
	if err != nil && s.InPractice { // the practice commune has no login page
		formguard.Of(r).Refuse()
		SetSessionCookie(w, r, true, "")
		http.Redirect(w, r, "/", http.StatusSeeOther)
		return nil, nil
	}
	if r.PostForm.Has("_login") && (err != nil || sess.Login != auth.NormalizeLogin(r.PostForm.Get("_login"))) {
		token, sess, err = s.tryLogin(w, r)
		if err != nil {
			return nil, s.writeLoginPage(w, r, lang, err)
		}
		// A reopened form's page is requested with these headers. The first cookie of a name counts.
		r.Header["Cookie"] = append([]string{s.CookieName(r) + "=" + token}, r.Header["Cookie"]...)
	}
	if err != nil {
		if r.Method == http.MethodPost {
			return nil, s.writeLoginPage(w, r, lang, nil)
		}
		http.Redirect(w, r, loginURL(*r.URL), http.StatusSeeOther)
		return nil, nil
	}
	v := &Visit{Localizer: Localizer{s.Locales[lang], lang}, r: r, Token: token, Session: sess}
	v.User, err = s.userOf(r.Context(), sess)
	if isLoginEnded(err) {
		s.Auth.Logout(token)
		return nil, s.writeLoginPage(w, r, lang, auth.ErrBadCredentials)
	}
	if err != nil {
		return nil, err
	}

	// Some pages repeat all posted fields, and must not repeat the password.
	formguard.Strip(r.PostForm)
	formguard.Strip(r.Form)
	by := r.PostForm.Get("_by") // the forms of releases up to 0.5.0 name their user so
	if !formguard.Of(r).SetUser(sess.Login) || by != "" && by != strconv.FormatUint(uint64(v.User.Number), 10) {
		return v, errOtherUser
	}
	return v, nil
}

// errOtherUser means that a form opened by one user was posted by another.
var errOtherUser = errors.New("the form was opened by another user")

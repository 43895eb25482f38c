package localui

import (
	"encoding/json"
	"errors"
	"net/http"
	"net/url"
	"strconv"

	"tramxa/appliance/auth"
	"tramxa/localui/formguard"
)

// sessionPath tells a page's script who is logged in. A POST also renews the login.
const sessionPath = "/dang-nhap/phien"

func (s *Site) serveSession(w http.ResponseWriter, r *http.Request) {
	var state struct {
		Active bool   `json:"active"`
		Login  string `json:"login,omitempty"` // only after a POST
	}
	if r.Method == http.MethodPost {
		if _, sess, err := s.session(r); err == nil {
			state.Active, state.Login = true, sess.Login
		}
	} else if c, err := r.Cookie(s.CookieName(r)); err == nil {
		state.Active = s.Auth.SessionValid(c.Value)
	}
	w.Header().Set("Content-Type", "application/json")
	_ = json.NewEncoder(w).Encode(state) // the page may have left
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
		http.Redirect(w, r, "/dang-nhap?next="+url.QueryEscape(r.URL.RequestURI()), http.StatusSeeOther)
		return nil, nil
	}
	v := &Visit{Localizer: Localizer{s.Locales[lang], lang}, r: r, Token: token, Session: sess}
	if s.Accounts != nil {
		v.User, err = s.Accounts.User(sess)
	} else {
		v.User, err = s.User(r.Context(), sess.User, sess.Login)
	}
	if errors.Is(err, ErrForbidden) || errors.Is(err, auth.ErrSessionEnded) {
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

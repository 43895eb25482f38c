package localui

import (
	"cmp"
	"context"
	"errors"
	"net"
	"net/http"
	"net/url"
	"strings"
	"time"

	"tramxa/appliance/auth"
	"tramxa/appliance/lib/typedcode"
	"tramxa/localui/formguard"
)

// CookieName returns the name of the session cookie. Over TLS it has the __Host- prefix. Over
// plain HTTP it includes the port, because browsers share cookies between ports and a station
// and a hub may run on one machine.
func CookieName(r *http.Request, practice bool) string {
	name := "tramxa"
	if r.TLS != nil {
		name = "__Host-tramxa"
	} else if _, port, err := net.SplitHostPort(r.Host); err == nil && port != "" {
		name += "-" + port
	}
	if practice { // the practice commune has its own session
		name += "-tap"
	}
	return name
}

// CookieName returns the name of the site's session cookie.
func (s *Site) CookieName(r *http.Request) string { return CookieName(r, s.InPractice) }

// SetSessionCookie sets the session cookie of the real register or, if practice is set, of the
// synthetic one used for training. An empty token deletes the cookie.
func SetSessionCookie(w http.ResponseWriter, r *http.Request, practice bool, token string) {
	c := &http.Cookie{Name: CookieName(r, practice), Value: token, Path: "/", HttpOnly: true, Secure: r.TLS != nil, SameSite: http.SameSiteStrictMode}
	if token == "" {
		c.MaxAge = -1
	}
	http.SetCookie(w, c)
}

// session returns the request's session and resets its idle timer.
func (s *Site) session(r *http.Request) (string, auth.Session, error) {
	c, err := r.Cookie(s.CookieName(r))
	if err != nil {
		return "", auth.Session{}, auth.ErrSessionEnded
	}
	sess, err := s.Auth.Session(c.Value)
	if err == nil && s.Accounts != nil {
		_, err = s.Accounts.User(sess)
	}
	return c.Value, sess, err
}

// firstLogin names a short-lived cookie that passes the first user's login from the setup to the login page.
const firstLogin = "tramxa-truong-tram"

// SetLoginPrefill sets a cookie that prefills the login page with login.
func SetLoginPrefill(w http.ResponseWriter, r *http.Request, login string) {
	http.SetCookie(w, &http.Cookie{Name: firstLogin, Value: login, Path: "/dang-nhap", MaxAge: 600, HttpOnly: true, Secure: r.TLS != nil, SameSite: http.SameSiteStrictMode})
}

// forgetFirstLogin deletes the cookie of SetLoginPrefill, so that the browser's next user does not see
// the name.
func forgetFirstLogin(w http.ResponseWriter, r *http.Request) {
	if _, err := r.Cookie(firstLogin); err != nil {
		return
	}
	http.SetCookie(w, &http.Cookie{Name: firstLogin, Path: "/dang-nhap", MaxAge: -1, HttpOnly: true, Secure: r.TLS != nil, SameSite: http.SameSiteStrictMode})
}

// knownLogin returns the login name set by SetLoginPrefill, or "".
func knownLogin(r *http.Request) string {
	if c, err := r.Cookie(firstLogin); err == nil && ValidLogin(c.Value) {
		return c.Value
	}
	return ""
}

// ClientIP returns the client's address without the port.
func ClientIP(r *http.Request) string {
	from, _, err := net.SplitHostPort(r.RemoteAddr)
	if err != nil {
		return r.RemoteAddr
	}
	return from
}

// tryLogin verifies the credentials in a posted form and sets the session cookie.
func (s *Site) tryLogin(w http.ResponseWriter, r *http.Request) (token string, sess auth.Session, err error) {
	login, password := r.PostForm.Get("_login"), r.PostForm.Get("_password")
	if s.Accounts != nil {
		token, sess, err = s.Accounts.Login(r.Context(), login, password, r.PostForm.Get("_code"), ClientIP(r))
	} else {
		token, sess, err = s.Auth.Login(r.Context(), login, password, ClientIP(r))
	}
	if err != nil {
		return "", auth.Session{}, err
	}
	SetSessionCookie(w, r, s.InPractice, token)
	forgetFirstLogin(w, r)
	return token, sess, nil
}

// loginBody is the data of the login page. Kept holds the input of a form posted after its
// session ended; it is posted again with the login.
type loginBody struct {
	Action   string
	Login    string
	Error    string
	Next     string
	Kept     *formguard.Kept
	Covers   bool // the script shows the login in place of a page with input
	Hub      bool // also ask for the second factor
	Sheet    bool // offer the reset with the recovery sheet
	Locked   bool // the login unlocks the station
	Repaired bool // a repair of the journal ended the session

	Demo *FirstAccount // nil outside the demo
}

// The account that the demo creates on each of its sites.
const (
	DemoLogin    = "truongtram"
	DemoPassword = "tram-xa-thu-nghiem"
)

// IsDemo reports whether the site belongs to the demo. A station's practice commune is synthetic too,
// but has the station's real accounts.
func (s *Site) IsDemo() bool { return s.Practice && !s.InPractice }

// demoAccount returns the account that the login page displays, or nil.
func (s *Site) demoAccount() *FirstAccount {
	if !s.IsDemo() {
		return nil
	}
	return &FirstAccount{Login: DemoLogin, Password: DemoPassword}
}

// loginURL returns the login page that leads back to page. It takes over the page's language, because a browser
// that follows another site's link withholds the language cookie, and because the user may switch before she logs in.
func loginURL(page url.URL) string {
	login := url.Values{}
	if q := page.Query(); q.Has("lang") {
		login.Set("lang", q.Get("lang"))
		q.Del("lang")
		page.RawQuery = q.Encode()
	}
	login.Set("next", page.RequestURI())
	return "/dang-nhap?" + login.Encode()
}

// justRepaired reports whether a repair explains the login. Later the sessions would have expired anyway.
func (s *Site) justRepaired() bool { return time.Since(s.RepairedAt) < auth.IdleTimeout }

// HiddenField is a form field that a page posts again unchanged.
type HiddenField = formguard.Field

// coverParam names the user whose page asks about her login, or waits behind it; see session.js.
const coverParam = "giu"

func (s *Site) loginPage(w http.ResponseWriter, r *http.Request) {
	lang := Language(w, r)
	owner := r.URL.Query().Get(coverParam)
	if _, _, err := s.session(r); err == nil && owner == "" {
		http.Redirect(w, r, SafeRedirectPath(r.URL.Query().Get("next")), http.StatusSeeOther)
		return
	}
	body := loginBody{Hub: s.Accounts != nil, Sheet: s.offersSheet(r), Action: "/dang-nhap", Login: cmp.Or(owner, knownLogin(r)), Covers: owner != "", Next: SafeRedirectPath(r.URL.Query().Get("next"))}
	body.Repaired, body.Locked = s.justRepaired(), s.unlocker != nil
	body.Demo = s.demoAccount()
	if err := s.Write(w, http.StatusOK, "login", s.anonymousPage(r, lang, s.Locales[lang].Text("login.title"), body)); err != nil {
		s.writeError(w, r, nil, lang, err)
	}
}

func (s *Site) loginPost(w http.ResponseWriter, r *http.Request) {
	lang := Language(w, r)
	if err := ParseForm(r); err != nil {
		s.writeError(w, r, nil, lang, err)
		return
	}
	if _, _, err := s.tryLogin(w, r); err != nil {
		if err := s.writeLoginPage(w, r, lang, err); err != nil {
			s.writeError(w, r, nil, lang, err)
		}
		return
	}
	next := SafeRedirectPath(r.PostForm.Get("next"))
	if s.AfterLogin != nil {
		next = s.AfterLogin(next)
	}
	http.Redirect(w, r, next, http.StatusSeeOther)
}

// writeLoginPage writes the login page after a failed login or a post without a session.
func (s *Site) writeLoginPage(w http.ResponseWriter, r *http.Request, lang string, cause error) error {
	l := Localizer{s.Locales[lang], lang}
	status := http.StatusUnauthorized
	body := loginBody{
		Hub:      s.Accounts != nil,
		Sheet:    s.offersSheet(r),
		Action:   "/dang-nhap",
		Login:    r.PostForm.Get("_login"),
		Next:     SafeRedirectPath(r.PostForm.Get("next")),
		Repaired: s.justRepaired(),
		Locked:   s.unlocker != nil,
		Covers:   r.URL.Query().Has(coverParam),
		Demo:     s.demoAccount(),
	}
	form := formguard.Of(r)
	if !strings.HasPrefix(r.URL.Path, "/dang-") { // a login or logout has nothing to keep
		body.Kept = form.Kept()
		body.Login = cmp.Or(body.Login, form.Owner())
	}
	if body.Kept != nil {
		body.Action, body.Next = body.Kept.Action(), ""
	}
	var locked *auth.LockedError
	switch {
	case errors.As(cause, &locked):
		status = http.StatusTooManyRequests
		body.Error = l.Text("login.locked", "minutes", l.Num(int(locked.Wait.Minutes())+1))
	case errors.Is(cause, auth.ErrSuspended):
		status, body.Error = http.StatusForbidden, l.Text("login.suspended")
	case errors.Is(cause, auth.ErrNoSlot):
		status, body.Error = http.StatusForbidden, l.Text("unlock.no_slot")
	case errors.Is(cause, auth.ErrBadCredentials):
		body.Error = l.Text(s.key("login.wrong")) + " " + l.Text("login.input_method")
		// The hint is the same for every login, so that it reveals no account. A locked station cannot read its users.
		if body.Locked || s.LacksPasswords != nil && s.LacksPasswords(r.Context()) {
			body.Error += " " + l.Text("login.cleared")
		}
	case cause != nil:
		return cause
	}
	return s.Write(w, status, "login", s.anonymousPage(r, lang, l.Text("login.title"), body))
}

func (s *Site) logout(w http.ResponseWriter, r *http.Request) {
	if c, err := r.Cookie(s.CookieName(r)); err == nil {
		s.Auth.Logout(c.Value)
	}
	SetSessionCookie(w, r, s.InPractice, "")
	if s.InPractice { // log out of the real register too
		http.Redirect(w, r, "/dang-xuat", http.StatusTemporaryRedirect)
		return
	}
	http.Redirect(w, r, "/dang-nhap", http.StatusSeeOther)
}

// SafeRedirectPath returns next if it is a safe redirect target within this site, and "/" otherwise.
func SafeRedirectPath(next string) string {
	u, err := url.Parse(next)
	if err != nil {
		return "/"
	}
	isPath := u.Scheme == "" && u.Host == "" && strings.HasPrefix(u.Path, "/")
	// Browsers read a host name after "//", and treat a backslash as a slash.
	mayNameHost := strings.HasPrefix(next, "//") || strings.Contains(next, `\`)
	isLoginOrLogout := strings.HasPrefix(u.Path, "/dang-")
	if !isPath || mayNameHost || isLoginOrLogout {
		return "/"
	}
	return next
}

// FirstAccount is the input of the form that creates the first account.
type FirstAccount struct{ Name, Login, Password string }

type firstBody struct {
	FirstAccount
	Far      bool // remote client: ask for the code on the station's screen
	Restored bool // the book has users, but none has a password
	Error    string
	Min      int
	Key      func(string) string // see Site.key
}

func (s *Site) firstPage(w http.ResponseWriter, r *http.Request) { s.firstShow(w, r, firstBody{}) }

// firstShow shows the form for the first account. It redirects to the login page once an account exists.
func (s *Site) firstShow(w http.ResponseWriter, r *http.Request, body firstBody) {
	lang := Language(w, r)
	if !s.hasNoAccounts() {
		http.Redirect(w, r, "/dang-nhap", http.StatusSeeOther)
		return
	}
	if s.needsSheet(r) {
		http.Redirect(w, r, sheetPath, http.StatusSeeOther)
		return
	}
	body.Key = s.key
	body.Restored = s.HasUsers != nil && s.HasUsers(r.Context())
	body.Far = !isLocal(r)
	body.Min = auth.MinPassword
	body.Password = ""
	status := http.StatusOK
	switch {
	case body.Far && s.code == "":
		status = http.StatusForbidden
	case body.Error != "":
		status = http.StatusUnprocessableEntity
	}
	if err := s.Write(w, status, "first", s.anonymousPage(r, lang, s.Locales[lang].Text("first.title"), body)); err != nil {
		s.writeError(w, r, nil, lang, err)
	}
}

func (s *Site) firstPost(w http.ResponseWriter, r *http.Request) {
	lang := Language(w, r)
	l := s.Locales[lang]
	if err := ParseForm(r); err != nil {
		s.writeError(w, r, nil, lang, err)
		return
	}
	if !s.hasNoAccounts() {
		http.Redirect(w, r, "/dang-nhap", http.StatusSeeOther)
		return
	}
	if s.needsSheet(r) {
		http.Redirect(w, r, sheetPath, http.StatusSeeOther)
		return
	}
	f := r.PostForm
	body := firstBody{FirstAccount: FirstAccount{strings.TrimSpace(f.Get("name")), strings.ToLower(strings.TrimSpace(f.Get("login"))), f.Get("password")}}
	switch fault := (Localizer{l, lang}).PasswordError(body.Password, body.Login, body.Name); {
	case !s.mayCreateFirstAccount(r):
		body.Error = l.Text(s.key("first.code_wrong"))
	case body.Name == "" || body.Login == "":
		body.Error = l.Text("first.missing")
	case fault != "":
		body.Error = fault
	case body.Password != f.Get("again"):
		body.Error = l.Text("first.differ")
	}
	if body.Error == "" {
		var said *UserError
		switch err := s.createFirstAccountOnce(r.Context(), body.FirstAccount); {
		case errors.As(err, &said):
			body.Error = said.In(Localizer{l, lang})
		case err != nil:
			s.writeError(w, r, nil, lang, err)
			return
		}
	}
	if body.Error != "" {
		s.firstShow(w, r, body)
		return
	}
	f.Set("_login", body.Login)
	f.Set("_password", body.Password)
	if _, _, err := s.tryLogin(w, r); err != nil {
		http.Redirect(w, r, "/dang-nhap", http.StatusSeeOther)
		return
	}
	http.Redirect(w, r, "/", http.StatusSeeOther)
}

// createFirstAccountOnce creates the first account unless one exists. It serializes requests,
// so that after a double click the second just logs in.
func (s *Site) createFirstAccountOnce(ctx context.Context, f FirstAccount) error {
	s.firstAccountMu.Lock()
	defer s.firstAccountMu.Unlock()
	if !s.hasNoAccounts() {
		return nil
	}
	return s.CreateFirstAccount(ctx, f)
}

// isLocal reports whether the request is from loopback and not forwarded. A proxy on this PC can make any
// client look local: if it is not trusted, if it passes on a forged address, or if a tunnel precedes it.
// Unlike IsDirectLoopback, isLocal accepts all of the site's names.
func isLocal(r *http.Request) bool { return IsLoopback(r) && r.Header["X-Forwarded-For"] == nil }

// mayCreateFirstAccount reports whether the request is local or has the setup code shown on this PC.
func (s *Site) mayCreateFirstAccount(r *http.Request) bool {
	if isLocal(r) {
		return true
	}
	return typedcode.Matches(r.PostForm.Get("code"), s.code)
}

// UserError is an error with a localized message for the user.
type UserError struct{ In func(Localizer) string }

func (*UserError) Error() string { return "refused" }

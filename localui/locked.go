package localui

import (
	"context"
	"errors"
	"html/template"
	"net/http"
	"net/url"

	"tramxa/appliance/lib/evidence"
	"tramxa/appliance/recovery/headreset"
	"tramxa/localui/guide"
)

// An Unlocker unlocks a station after power-on. The argument from is the client's address.
type Unlocker interface {
	headreset.ProvinceCode
	UnlockWithPassword(ctx context.Context, login, password, from string) error
	UnlockWithCode(ctx context.Context, code, from string) error
}

// LockedHandler returns the pages of a locked station: the login, the recovery code's page and the guide. It passes
// the request that unlocks the station to opened, so that the same form also logs in, and saves what it had kept.
func (s *Site) LockedHandler(u Unlocker, opened http.Handler) http.Handler {
	s.unlocker, s.opened = u, opened
	s.ServeGuide(guide.Station)
	mux := new(evidence.Mux)
	for _, path := range []string{"/static/", "/healthz", "/dang-nhap", guide.Prefix} {
		mux.Handle("GET "+path, s.Mux)
	}
	mux.HandleFunc(sheetPath, s.sheetPage)
	mux.HandleFunc("POST /dang-nhap", s.unlockPage)
	mux.HandleFunc("/", s.unlockPage)
	return WithRequestChecks(s.hosts, mux)
}

func (s *Site) unlockPage(w http.ResponseWriter, r *http.Request) {
	if r.Method != http.MethodPost {
		http.Redirect(w, r, "/dang-nhap?next="+url.QueryEscape(r.URL.RequestURI()), http.StatusSeeOther)
		return
	}
	lang, err := Language(w, r), ParseForm(r)
	if err == nil && r.PostForm.Has("_login") {
		if err = s.unlocker.UnlockWithPassword(r.Context(), r.PostForm.Get("_login"), r.PostForm.Get("_password"), ClientIP(r)); err == nil {
			s.opened.ServeHTTP(w, r)
			return
		}
	}
	if err := s.writeLoginPage(w, r, lang, err); err != nil {
		s.writeError(w, r, nil, lang, err)
	}
}

// errServed means that the response has been written.
var errServed = errors.New("the request was served")

// unlockWithCode returns errServed if the posted code unlocks the station. The open station then sets the password, if
// the form has one and comes from this PC.
func (s *Site) unlockWithCode(w http.ResponseWriter, r *http.Request) error {
	if err := s.unlocker.UnlockWithCode(r.Context(), r.PostForm.Get("code"), ClientIP(r)); err != nil {
		return err
	}
	if r.PostForm.Get("password") == "" || !IsDirectLoopback(r) {
		r = r.Clone(r.Context())
		r.Method, r.URL = http.MethodGet, &url.URL{Path: "/"}
	}
	s.opened.ServeHTTP(w, r)
	return errServed
}

// provinceRequest returns the text and the QR code with which the province finds the station's second code.
func (s *Site) provinceRequest() (text string, qr template.HTML) {
	if s.unlocker != nil {
		text = s.unlocker.Request()
	} else if s.sheet.Province != nil {
		text = s.sheet.Province.Request()
	}
	if text != "" {
		qr, _ = s.QRCode(text) // the page also shows the text
	}
	return text, qr
}

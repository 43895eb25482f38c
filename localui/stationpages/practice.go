package stationpages

import (
	"context"
	"net/http"

	"tramxa/appliance/population"
	"tramxa/localui"
	"tramxa/localui/stationpages/pagekit"
)

// Practice is the commune of invented persons beside the real book: a station of
// its own, with the same pages, where everybody may try everything.
type Practice interface {
	// Enter lets a user of the real book in, with the same role, and returns the
	// token of a login session there.
	Enter(ctx context.Context, u population.User) (token string, err error)
	// Reset makes the commune anew, as it was at the beginning; everybody's
	// session there ends.
	Reset(ctx context.Context) error
}

// WithPractice serves the real book, and the practice commune to browsers that
// have entered it. practice returns its pages, or nil while there are none.
func WithPractice(book http.Handler, practice func() http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if _, err := r.Cookie(localui.CookieName(r, true)); err == nil {
			if h := practice(); h != nil {
				h.ServeHTTP(w, r)
				return
			}
			localui.SetSession(w, r, true, "")
			if r.Method != http.MethodGet && r.URL.Path != "/dang-xuat" { // it was meant for the practice commune
				http.Redirect(w, r, "/", http.StatusSeeOther)
				return
			}
		}
		book.ServeHTTP(w, r)
	})
}

// enterPractice leads from the real book into the practice commune.
func (s *station) enterPractice(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	token, err := s.o.PracticeOf.Enter(r.Context(), v.User)
	if err != nil {
		return err
	}
	localui.SetSession(w, r, true, token)
	http.Redirect(w, r, "/", http.StatusSeeOther)
	return nil
}

// resetPractice makes the commune anew and leads into it again.
func (s *station) resetPractice(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	if err := s.o.PracticeOf.Reset(r.Context()); err != nil {
		return err
	}
	return s.enterPractice(w, r, v)
}

// leavePractice leads back to the real book, where the login is still what it
// was.
func (s *station) leavePractice(w http.ResponseWriter, r *http.Request) {
	if c, err := r.Cookie(s.CookieName(r)); err == nil {
		s.Auth.Logout(c.Value)
	}
	localui.SetSession(w, r, true, "")
	http.Redirect(w, r, "/", http.StatusSeeOther)
}

func (s *station) practiceRoutes() {
	switch {
	case s.o.PracticeOf == nil:
	case s.Practice:
		s.Mux.HandleFunc("POST /tap-lam/ra", s.leavePractice)
		s.Handle("POST /tap-lam/lam-lai", nil, s.resetPractice)
	default:
		s.Handle("POST /tap-lam", pagekit.RolesRead, s.enterPractice)
	}
}

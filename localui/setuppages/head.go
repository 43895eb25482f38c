package setuppages

import (
	"net/http"
	"strings"

	"tramxa/appliance/auth"
	"tramxa/appliance/population"
	"tramxa/localui"
)

type headView struct {
	Name, Login string
	Min         int
	Again       bool   // only the password is missing, after a restart
	Passphrase  string // a suggestion; "" if no lock is offered
	Lock        bool
}

func viewHead(s *setup, v *setupVisit) (any, error) {
	b := headView{Name: v.fieldValue("name", s.state.Name), Login: v.fieldValue("login", s.state.Login), Min: auth.MinPassword,
		Again: s.state.Login != "" && s.password == "", Lock: s.state.Lock || s.state.Login == ""}
	if v.r.Method == http.MethodPost {
		b.Lock = v.sent("lock") != ""
	}
	if s.o.LockedRecovery != nil {
		b.Passphrase = auth.NewPassphrase()
	}
	return b, nil
}

func postHead(s *setup, v *setupVisit) error {
	name, err := population.CleanName(v.r.PostForm.Get("name"))
	switch {
	case v.sent("name") == "":
		v.fieldError("name", "setup.head.name_missing")
	case err != nil:
		v.fieldError("name", "setup.head.name_wrong")
	}
	login := strings.ToLower(v.sent("login"))
	if login == "" && err == nil {
		login = loginOf(name)
	}
	if !localui.ValidLogin(login) && err == nil {
		v.fieldError("login", "setup.head.login_wrong")
	}
	password := v.r.PostForm.Get("password")
	switch {
	case password == "" && s.password != "" && login == s.state.Login && v.r.PostForm.Get("again") == "":
		password = s.password // keep the password entered earlier
	case password == "":
		v.fieldError("password", "setup.head.password_missing")
	case auth.CheckPasswordLength(password) != nil:
		v.fieldError("password", "setup.head.password_short", "min", auth.MinPassword, "max", auth.MaxPassword)
	case auth.CheckNewPassword(password, login, name, s.state.Place, s.state.UnitName) != nil:
		v.fieldError("password", "setup.head.password_easy")
	case password != v.r.PostForm.Get("again"):
		v.fieldError("again", "setup.head.password_differ")
	}
	if len(v.faults) == 0 {
		s.state.Name, s.state.Login, s.password = name, login, password
		s.state.Lock = v.sent("lock") != ""
	}
	return nil
}

// loginOf derives a login from the given name, without diacritics. It may return "".
func loginOf(name string) string {
	login := strings.Map(func(r rune) rune {
		if r >= 'a' && r <= 'z' || r >= '0' && r <= '9' {
			return r
		}
		return -1
	}, population.PlainNameKey(population.GivenName(name)))
	if len(login) > 32 {
		return login[:32]
	}
	return login
}

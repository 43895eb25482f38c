package localui

import (
	"errors"
	"strings"

	"tramxa/appliance/auth"
)

// UserLine is a row in the list of accounts.
type UserLine struct {
	Number   uint32
	Login    string
	Name     string
	Role     string
	RoleCode string
	Roles    []OptionView
	Areas    []OptionView
	Disabled bool
	Account  bool
	Self     bool
	Open     bool // the form is unfolded
	Brief    bool // the row has only a link to its form
	OwnAreas bool // Areas has only the user's own
}

// PasswordError returns the localized reason why a new password is rejected, or "". known holds
// the user's login and name.
func (w Localizer) PasswordError(password string, known ...string) string {
	return w.PasswordRefusal(auth.CheckNewPassword(password, known...))
}

// PasswordRefusal returns the localized text of an error about a new password, and "" for other errors.
func (w Localizer) PasswordRefusal(err error) string {
	switch {
	case errors.Is(err, auth.ErrCommonPassword):
		return w.Text("password.common")
	case errors.Is(err, auth.ErrPasswordLength):
		return w.Text("first.weak", "min", auth.MinPassword)
	}
	return ""
}

// ValidLogin reports whether s has 1 to 32 characters from a–z, 0–9, dot and hyphen, and starts
// with a letter.
func ValidLogin(s string) bool {
	if s == "" || len(s) > 32 || s[0] < 'a' || s[0] > 'z' {
		return false
	}
	return strings.Trim(s, "abcdefghijklmnopqrstuvwxyz0123456789.-") == ""
}

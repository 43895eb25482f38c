package stationpages

import (
	"context"
	"strings"

	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/appliance/registrar"
	"tramxa/localui"
	"tramxa/localui/stationpages/pagekit"
)

// currentUser reads a session's user from the book. The number and the login must both match,
// because accounts survive a restore of an older book, in which the number may belong to
// another user.
func (s *station) currentUser(ctx context.Context, number uint32, login string) (u population.User, err error) {
	err = s.View(ctx, func(v *register.View) error {
		p := v.User(number)
		if p == nil || p.Disabled || !strings.EqualFold(p.Login, login) {
			return localui.ErrForbidden
		}
		u = *p
		return nil
	})
	return u, err
}

// hasUsers reports whether the book is readable and has users.
func (s *station) hasUsers(ctx context.Context) (found bool) {
	err := s.View(ctx, func(v *register.View) error {
		found = v.User(1) != nil
		return nil
	})
	return err == nil && found
}

// createFirstAccount creates the account of the station's head. If the book already has users
// (it was restored, or the accounts were lost), it sets the password of an existing head
// instead.
func (s *station) createFirstAccount(ctx context.Context, f localui.FirstAccount) error {
	var number uint32
	var known bool
	err := s.View(ctx, func(v *register.View) error {
		known = v.User(1) != nil
		if n := v.UserByLogin(f.Login); n != 0 {
			if u := v.User(n); u != nil && u.Role == population.RoleHead && !u.Disabled {
				number = n
			}
		}
		return nil
	})
	if err != nil {
		return err
	}
	if known && number == 0 {
		return &localui.UserError{In: func(w localui.Localizer) string { return w.Text("first.known") }}
	}
	if number == 0 {
		a, err := s.o.Registrar.Record(ctx, 0, registrar.Command{Entries: []population.Entry{
			population.Normalize(population.UserCreated{Number: 1, Login: f.Login, Name: f.Name, Role: population.RoleHead})}})
		if err != nil {
			return err
		}
		if a.Status != registrar.StatusRecorded {
			return &localui.UserError{In: func(w localui.Localizer) string { return pagekit.FindingsText(a.Findings, w.Lang) }}
		}
		number = 1
	}
	return s.Auth.AddAccount(ctx, number, f.Login, f.Password)
}

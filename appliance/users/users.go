// Package users lists, adds and edits a station's users and collaborators, and sets the users' passwords. A user is an entry
// in the register; her password is an account in package auth, and stays on this machine.
package users

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"tramxa/appliance/access"
	"tramxa/appliance/auth"
	"tramxa/appliance/lib/hint"
	"tramxa/appliance/population"
	"tramxa/appliance/population/territory"
	"tramxa/appliance/register"
	"tramxa/appliance/registrar"
)

// ErrUnknown is wrapped by the error about a login that no user has.
var ErrUnknown = errors.New("no user")

// Lookup returns the user with the given login, in any case. She may be disabled.
func Lookup(v *register.View, login string) (access.Caller, error) {
	u := v.User(v.UserByLogin(auth.NormalizeLogin(login)))
	if u == nil {
		return access.Caller{}, fmt.Errorf("%w %q in the book", ErrUnknown, login)
	}
	return access.As(*u), nil
}

// A Manager changes users on behalf of the head. Its methods return an error of
// [auth.CheckNewPassword] for a weak password.
type Manager struct {
	access.Station
	Registrar *registrar.Registrar
	Auth      *auth.Auth
}

// List calls fn for each user, and tells whether she has an account on this machine.
func (m Manager) List(ctx context.Context, by access.Caller, fn func(v *register.View, u *population.User, account bool)) error {
	accounts := m.Auth.Logins()
	return m.Read(ctx, by, access.Head, func(v *register.View) error {
		for _, u := range v.Users() {
			fn(v, u, accounts[auth.NormalizeLogin(u.Login)] != 0)
		}
		return nil
	})
}

// New describes a user to add.
type New struct {
	population.UserCreated
	Password     string
	Collaborator uint32        // the collaborator without a login who gets this one; may be 0
	Key          registrar.Key // may be zero
}

// Add records a user and, unless the Result has findings, sets her password. If only the first step
// succeeds, SetPassword completes the second. The console acts as the first head who is not disabled.
// Add returns a [RenameError] if q.Collaborator has another name, because a new login is no way to rename or replace her.
func (m Manager) Add(ctx context.Context, by access.Caller, q New) (u population.User, r registrar.Result, err error) {
	q.Login = auth.NormalizeLogin(q.Login)
	actor, cmd := by.Number, registrar.Command{Key: q.Key}
	err = m.Read(ctx, by, access.Head, func(v *register.View) error {
		for _, u := range v.Users() {
			if actor == 0 && access.As(*u).May(access.Head) {
				actor = u.Number
			}
		}
		for _, e := range m.entries(v, q) {
			if old, renamed := v.Territory().RenamedBy(e); renamed {
				return &RenameError{old}
			}
			cmd.Entries = append(cmd.Entries, population.Normalize(e))
		}
		return auth.CheckNewPassword(q.Password, q.Login, q.Name)
	})
	if err != nil {
		return u, r, err
	}
	if r, err = m.Registrar.Record(ctx, actor, cmd); err != nil || r.Status != registrar.StatusRecorded {
		return u, r, err
	}
	// Unless the request is a repeat, an existing account belongs to a user who is no longer in the
	// book. Overwrite it, so that the old password does not work for the new user.
	if u, err = m.find(ctx, by, q.Login); err == nil && !(r.Repeat && m.Auth.Logins()[u.Login] != 0) {
		err = m.Auth.SetPassword(ctx, u.Number, u.Login, q.Password)
	}
	return u, r, hint.Wrap(err, "the user is in the book; give the password with 'tramxa station user reset "+q.Login+"'")
}

// WithoutUser returns the collaborators who have an open area but no user, which a phone needs.
func WithoutUser(t *territory.Map) []territory.Collaborator {
	open := func(id population.ID) bool { return !t.Area(id, territory.Now).Closed }
	return slices.DeleteFunc(t.Collaborators(), func(c territory.Collaborator) bool {
		return c.User != 0 || !slices.ContainsFunc(t.AreasOf(c.Number), open)
	})
}

// AddCollaborators records a user for each collaborator of [WithoutUser]. They get no passwords, so they can
// pair phones but cannot log in. After an error, calling it again adds the rest.
func (m Manager) AddCollaborators(ctx context.Context, by access.Caller) error {
	var entries []population.Entry
	accounts := m.Auth.Logins() // a restored book may lack the user of an account
	err := m.Read(ctx, by, access.Head, func(v *register.View) error {
		t, number, serial := v.Territory(), uint32(len(v.Users())), 0
		for _, c := range WithoutUser(t) {
			var login string
			for login == "" || v.UserByLogin(login) != 0 || accounts[login] != 0 {
				serial++
				login = fmt.Sprint("ctv", serial)
			}
			number++
			c.User = number
			user := population.UserCreated{Number: number, Login: login, Name: c.Name, Role: population.RoleCollaborator, Areas: t.AreasOf(c.Number)}
			entries = append(entries, population.Normalize(user), population.Normalize(c.Entry(m.Today)))
		}
		return nil
	})
	if err != nil {
		return err
	}
	for batch := range slices.Chunk(entries, registrar.MaxEntries/2*2) { // a collaborator's two entries stay in one command
		r, err := m.Registrar.Record(ctx, by.Number, registrar.Command{Entries: batch, ConfirmAll: "mời dùng điện thoại"})
		if err != nil {
			return err
		}
		if r.Status != registrar.StatusRecorded {
			return fmt.Errorf("cannot add users for the collaborators: %+v", r.Findings)
		}
	}
	return nil
}

// entries returns the entries that create a user. They link her to q.Collaborator, or else to a
// collaborator without a login who has the same name and one of her areas.
func (m Manager) entries(v *register.View, q New) []population.Entry {
	e, t := q.UserCreated, v.Territory()
	c := t.Collaborator(q.Collaborator, territory.Now)
	if c.User != 0 {
		c = territory.Collaborator{}
	}
	for _, id := range e.Areas {
		if holder := t.Area(id, territory.Now).Collaborator; c.Number == 0 && holder.User == 0 && population.StrictNameKey(holder.Name) == population.StrictNameKey(e.Name) {
			c = holder
		}
	}
	if c.Number == 0 || e.Role != population.RoleCollaborator {
		return []population.Entry{e}
	}
	e.Number = uint32(len(v.Users()) + 1)
	c.Name, c.User = e.Name, e.Number
	entries := []population.Entry{e, c.Entry(m.Today)}
	if lost := slices.DeleteFunc(slices.Clone(t.AreasOf(c.Number)), func(id population.ID) bool { return slices.Contains(e.Areas, id) }); len(lost) > 0 {
		entries = append(entries, population.AreasAssigned{Areas: lost, Date: m.Today})
	}
	return entries
}

func (m Manager) find(ctx context.Context, by access.Caller, login string) (population.User, error) {
	var u access.Caller
	err := m.Read(ctx, by, access.Head, func(v *register.View) (err error) {
		u, err = Lookup(v, login)
		return err
	})
	return u.User, err
}

// SetPassword sets a user's password and ends her sessions. It creates her account if this machine
// has none, as after a restore. It refuses the caller's own password, which needs the old one; see
// [auth.Auth.ChangePassword].
func (m Manager) SetPassword(ctx context.Context, by access.Caller, login, password string) error {
	u, err := m.find(ctx, by, login)
	if err != nil {
		return err
	}
	if u.Number == by.Number {
		return hint.Wrap(fmt.Errorf("%w: user %q needs the old password to change her own", access.ErrForbidden, u.Login), "change it on the pages, or omit --as")
	}
	if err := auth.CheckNewPassword(password, u.Login, u.Name); err != nil {
		return err
	}
	return m.Auth.SetPassword(ctx, u.Number, u.Login, password)
}

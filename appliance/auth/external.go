package auth

import (
	"cmp"
	"context"
	"encoding/json"
	"slices"

	"tramxa/appliance/lib/crcjson"
)

// A Grant holds the session attributes that the hub's account store returns at login: the account's
// version, and whether the login was only partly checked.
type Grant struct {
	Stamp  uint32 // the account's version at login; the account store ends its sessions by changing it
	Narrow bool   // the login could not be checked in full
}

// A PasswordMatcher reports whether password matches one of secrets. With no secrets it still
// computes one hash, so that timing does not reveal whether a login exists.
type PasswordMatcher func(password string, secrets []Secret) bool

func (a *Auth) matches(password string, secrets []Secret) bool {
	if len(secrets) == 0 {
		Secret{Cost: a.currentCost(), Salt: make([]byte, 16), Hash: make([]byte, 32)}.matches(password)
	}
	return slices.ContainsFunc(secrets, func(s Secret) bool { return s.valid() && s.matches(password) })
}

// HashPassword returns the salted hash of password, or ErrPasswordLength.
func (a *Auth) HashPassword(ctx context.Context, password string) (Secret, error) {
	return a.hasher.newSecret(ctx, password, a.cost)
}

// Account returns the account with the given login from the accounts file.
func (a *Auth) Account(login string) (Account, bool) {
	a.mu.Lock()
	defer a.mu.Unlock()
	if i := a.file.find(NormalizeLogin(login)); i >= 0 {
		return a.file.Accounts[i], true
	}
	return Account{}, false
}

// RemoveAccount deletes an account that has moved to another store. Its sessions remain valid.
func (a *Auth) RemoveAccount(login string) error {
	a.mu.Lock()
	defer a.mu.Unlock()
	f := a.file
	f.Accounts = slices.DeleteFunc(slices.Clone(f.Accounts), func(acc Account) bool { return acc.Login == login })
	return a.save(f)
}

// SetSuspended suspends the account with the given login, or lifts its suspension.
func (a *Auth) SetSuspended(login string, suspended bool) error {
	a.mu.Lock()
	defer a.mu.Unlock()
	f := a.file
	i := f.find(NormalizeLogin(login))
	if i < 0 {
		return ErrUnknownLogin
	}
	f.Accounts = slices.Clone(f.Accounts)
	f.Accounts[i].Suspended = suspended
	return a.save(f)
}

// SuspendAll returns the contents of an accounts file with every account suspended.
func SuspendAll(contents []byte) ([]byte, error) {
	f, err := parse(contents)
	if err = cmp.Or(err, crcjson.CheckJSON(contents)); err != nil {
		return nil, err
	}
	for i := range f.Accounts {
		f.Accounts[i].Suspended = true
	}
	b, err := json.MarshalIndent(f, "", " ")
	return crcjson.AppendWhitespaceChecksum(b), err
}

// VerifyAccountsFile returns an error if the contents of an accounts file are damaged.
func VerifyAccountsFile(contents []byte) error {
	_, err := parse(contents)
	return cmp.Or(err, crcjson.CheckJSON(contents))
}

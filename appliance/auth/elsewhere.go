package auth

import (
	"cmp"
	"context"
	"encoding/json"
	"slices"

	"tramxa/appliance/lib/crcjson"
)

// Grant is what the keeper of an account notes on a session that Admit begins.
type Grant struct {
	Stamp  uint32 // of the account then; the keeper ends its sessions by changing it
	Narrow bool   // the login could not be checked in full
}

// Opens reports whether a password is that of one of the secrets. None cost the time of
// one, so an unknown login looks like a known one.
type Opens func(password string, secrets []Secret) bool

func (a *Auth) opens(password string, secrets []Secret) bool {
	if len(secrets) == 0 {
		Secret{Cost: a.cost, Salt: make([]byte, 16), Hash: make([]byte, 32)}.opens(password)
	}
	return slices.ContainsFunc(secrets, func(s Secret) bool { return s.valid() && s.opens(password) })
}

// Seal returns what is kept of a password, or ErrWeak.
func (a *Auth) Seal(ctx context.Context, password string) (Secret, error) {
	return a.hasher.seal(ctx, password, a.cost)
}

// Account returns the file's account of a login.
func (a *Auth) Account(login string) (Account, bool) {
	a.mu.Lock()
	defer a.mu.Unlock()
	if i := a.file.find(Plain(login)); i >= 0 {
		return a.file.Accounts[i], true
	}
	return Account{}, false
}

// Forget takes an account out of the file, once it is kept elsewhere. Its sessions go on.
func (a *Auth) Forget(login string) error {
	a.mu.Lock()
	defer a.mu.Unlock()
	f := a.file
	f.Accounts = slices.DeleteFunc(slices.Clone(f.Accounts), func(acc Account) bool { return acc.Login == login })
	return a.save(f)
}

// SetSuspended suspends or confirms the file's account of a login.
func (a *Auth) SetSuspended(login string, suspended bool) error {
	a.mu.Lock()
	defer a.mu.Unlock()
	f := a.file
	i := f.find(Plain(login))
	if i < 0 {
		return ErrUnknown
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
	return crcjson.AppendTrailer(b), err
}

// Verify returns an error if the contents of an accounts file are damaged.
func Verify(contents []byte) error {
	_, err := parse(contents)
	return cmp.Or(err, crcjson.CheckJSON(contents))
}

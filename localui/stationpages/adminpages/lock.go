package adminpages

import (
	"context"
	"errors"
	"net/http"

	"tramxa/appliance/access"
	"tramxa/appliance/auth"
	"tramxa/localui"
	"tramxa/localui/printout"
)

// LockPath is the page on which the head switches the station's lock.
const LockPath = "/khoa-may"

// A Lock encrypts a station's keys while its PC is off.
type Lock interface {
	LockStatus() LockStatus
	SwitchLockOn(ctx context.Context, by access.Caller, recoveryCode string) error
	SwitchLockOff(ctx context.Context, by access.Caller) error

	// SheetFacts returns the recovery sheet's content, without a code.
	SheetFacts() printout.RecoveryData
	// ReplaceSheet makes code the recovery code. The user must already have it on paper.
	ReplaceSheet(ctx context.Context, by access.Caller, code string) error
	// ConfirmSheet records that the user has the recovery sheet, if code is its code.
	ConfirmSheet(ctx context.Context, by access.Caller, code string) error
	// SheetDue reports whether no user has typed the sheet's code for a year.
	SheetDue() bool
	// SheetMadeAfter reports whether the recovery code is known to be newer than the register's record seq.
	SheetMadeAfter(seq uint64) bool
}

// LockStatus describes a Lock.
type LockStatus struct {
	On       bool     `json:"on"`
	Asked    bool     `json:"asked"`             // by the province
	Province bool     `json:"province_code"`     // the province can give a code
	Logins   []string `json:"logins,omitempty"`  // whose passwords unlock the station
	Waiting  []string `json:"waiting,omitempty"` // the other heads and officers with a password
}

func (s *Pages) lockPage(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	if s.Lock == nil {
		return localui.ErrNotFound
	}
	var refused string
	if r.Method == http.MethodPost {
		err := s.switchLock(r, v)
		if err == nil {
			return localui.Redirect(w, r, LockPath)
		}
		refused = s.refusalText(v, err)
	}
	return s.Show(w, v, localui.FormStatus(refused), "lock", v.Text("lock.title"), map[string]any{"Lock": s.Lock.LockStatus(), "Refused": refused})
}

func (s *Pages) switchLock(r *http.Request, v *localui.Visit) error {
	if r.PostForm.Get("do") != "off" {
		return s.Lock.SwitchLockOn(r.Context(), v.Caller(), r.PostForm.Get("code"))
	}
	if err := s.checkPassword(r, v); err != nil {
		return err
	}
	return s.Lock.SwitchLockOff(r.Context(), v.Caller())
}

// checkPassword checks the form's password, because a browser that was left open must not suffice.
func (s *Pages) checkPassword(r *http.Request, v *localui.Visit) error {
	token, _, err := s.Auth.Login(r.Context(), v.Session.Login, r.PostForm.Get("password"), localui.ClientIP(r))
	if err == nil {
		s.Auth.Logout(token)
	}
	return err
}

// refusalText explains why the lock or the recovery sheet was not changed.
func (s *Pages) refusalText(v *localui.Visit, err error) string {
	if locked, ok := errors.AsType[*auth.LockedError](err); ok {
		return v.Text("login.locked", "minutes", int(locked.Wait.Minutes())+1)
	}
	if errors.Is(err, auth.ErrBadCredentials) {
		return v.Text("staff.no.password")
	}
	s.Log.Warn("localui: change the lock or the recovery sheet", "error", err)
	return userMessage(v.Localizer, err)
}

// passphrase returns a suggestion for a new password at a station with a lock, and otherwise "".
func (s *Pages) passphrase() string {
	if s.Lock == nil || !s.Lock.LockStatus().On {
		return ""
	}
	return auth.NewPassphrase()
}

package staff

import (
	"strings"
	"unicode/utf8"

	"tramxa/appliance/auth"
	"tramxa/replication/docstore"
	"tramxa/replication/hub"
)

// Profile holds the account settings that an operator controls.
type Profile struct {
	Login      string `json:"login"`
	Name       string `json:"name"`
	Role       Role   `json:"role"`
	Disabled   bool   `json:"disabled"`
	MustFactor bool   `json:"must_factor"` // the user must enroll a second factor before doing anything else
}

// Account is a user of the hub's pages.
type Account struct {
	Profile
	Secrets []auth.Secret `json:"secrets"`
	Factor  string        `json:"factor,omitempty"` // key of the second factor, base32
	Stamp   uint32        `json:"stamp"`            // incremented to invalidate sessions; 0 for an unchanged local account
	Local   bool          `json:"-"`                // stored only in this node's file

	Suspended bool `json:"suspended,omitempty"` // by a restore of the hub, until Confirm
}

// NeedsEnrollment reports whether the user must still enroll a second factor.
func (a Account) NeedsEnrollment() bool { return a.MustFactor && a.Factor == "" }

func (a Account) operates() bool { return a.Role == Operator && !a.Disabled }

// A roster lists the nodes whose own accounts may be migrated to the document store: those that the hub
// had when the first account was stored there.
type roster struct {
	Nodes []string `json:"nodes"`
}

const (
	accounts  docstore.Collection[Account] = hub.AccountCollection
	usedCodes docstore.Collection[int64]   = "staff-code"
	rosters   docstore.Collection[roster]  = "staff-roster"
	rosterKey                              = "all"
)

// RequestError is the reason for rejecting an account change. Pages use Key to select a
// translated message.
type RequestError struct{ Key, text string }

func (r RequestError) Error() string { return r.text }

// The reasons for rejecting an account change.
var (
	ErrLogin        = RequestError{"login", "a login must be 1 to 40 characters from a-z, 0-9, dot and hyphen"}
	ErrName         = RequestError{"name", "a name must be one line of 1 to 100 characters"}
	ErrRole         = RequestError{"role", "the roles are operator, analyst, auditor and agency"}
	ErrLoginTaken   = RequestError{"taken", "this login is taken already"}
	ErrUnknownLogin = RequestError{"unknown", "there is no such login"}
	ErrSelf         = RequestError{"self", "another operator has to do this to your account"}
	ErrLastOperator = RequestError{"last", "the hub would have no operator; make another one first"}
	ErrActorChanged = RequestError{"right", "your own account has changed meanwhile; log in again"}
	ErrCode         = RequestError{"code", "the code does not match the key"}
)

func plainLogin(login string) bool {
	return login != "" && len(login) <= 40 && strings.Trim(login, "abcdefghijklmnopqrstuvwxyz0123456789.-") == ""
}

// check validates the profile except for its login, which was unrestricted in old per-node accounts.
func (p Profile) check() error {
	switch {
	case p.Name == "" || !utf8.ValidString(p.Name) || utf8.RuneCountInString(p.Name) > 100:
		return ErrName
	case rights[p.Role] == nil:
		return ErrRole
	}
	return nil
}

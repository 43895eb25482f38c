package staff

import (
	"strings"
	"unicode/utf8"

	"tramxa/appliance/auth"
	"tramxa/replication/docstore"
	"tramxa/replication/hub"
)

// Profile is what an operator decides about an account.
type Profile struct {
	Login      string `json:"login"`
	Name       string `json:"name"`
	Role       Role   `json:"role"`
	Disabled   bool   `json:"disabled"`
	MustFactor bool   `json:"must_factor"` // she sets up a second factor before she works
}

// Account is somebody who may log in.
type Account struct {
	Profile
	Secrets []auth.Secret `json:"secrets"`
	Factor  string        `json:"factor,omitempty"` // key of the second factor, base32
	Stamp   uint32        `json:"stamp"`            // sessions with another are over; 0: as it came from a node
	Local   bool          `json:"-"`                // it is still in this node's file alone

	Suspended bool `json:"suspended,omitempty"` // by a restore of the hub, until Confirm
}

// OwesFactor reports whether she has to set up her second factor now.
func (a Account) OwesFactor() bool { return a.MustFactor && a.Factor == "" }

func (a Account) operates() bool { return a.Role == Operator && !a.Disabled }

// roster names the nodes that the hub had when its first account came into the desk.
type roster struct {
	Nodes []string `json:"nodes"`
}

const (
	accounts  docstore.Shelf[Account] = hub.AccountShelf
	usedCodes docstore.Shelf[int64]   = "staff-code"
	rosters   docstore.Shelf[roster]  = "staff-roster"
	rosterKey                         = "all"
)

// Refusal is a change that is not made. Pages word it by its Key.
type Refusal struct{ Key, text string }

func (r Refusal) Error() string { return r.text }

// The refusals.
var (
	ErrLogin   = Refusal{"login", "a login has 1 to 40 of a-z, 0-9, dot and hyphen"}
	ErrName    = Refusal{"name", "a name has 1 to 100 characters, on one line"}
	ErrRole    = Refusal{"role", "the roles are operator, analyst, auditor and agency"}
	ErrTaken   = Refusal{"taken", "this login is taken already"}
	ErrUnknown = Refusal{"unknown", "there is no such login"}
	ErrSelf    = Refusal{"self", "another operator has to do this to your account"}
	ErrLast    = Refusal{"last", "the hub would have no operator; make another one first"}
	ErrRight   = Refusal{"right", "your own account has changed meanwhile; log in again"}
	ErrCode    = Refusal{"code", "the code does not fit the key"}
)

func plainLogin(login string) bool {
	return login != "" && len(login) <= 40 && strings.Trim(login, "abcdefghijklmnopqrstuvwxyz0123456789.-") == ""
}

// check leaves the login alone: a node's first account could have any.
func (p Profile) check() error {
	switch {
	case p.Name == "" || !utf8.ValidString(p.Name) || utf8.RuneCountInString(p.Name) > 100:
		return ErrName
	case rights[p.Role] == nil:
		return ErrRole
	}
	return nil
}

// Package access says who may do what at a station, and names the kinds of entry in the access log.
//
// An action takes a [Caller] and checks its rights itself. A page builds the Caller from its session
// and a command from --as, so that both follow one rule.
package access

import (
	"errors"
	"fmt"
	"slices"

	"tramxa/appliance/population"
)

// Sets of roles that may open a page or call an action. The registrar checks the role again on writes.
var (
	Read      = []population.Role{population.RoleHead, population.RoleOfficer, population.RoleAuditor, population.RoleCollaborator}
	WholeBook = []population.Role{population.RoleHead, population.RoleOfficer, population.RoleAuditor}
	Write     = []population.Role{population.RoleHead, population.RoleOfficer}
	Head      = []population.Role{population.RoleHead}
	Operate   = []population.Role{population.RoleHead, population.RoleOfficer, population.RoleTechnician} // the connection, the clock, damaged files
	Maintain  = []population.Role{population.RoleHead, population.RoleTechnician}                         // backups and updates
)

// ErrForbidden is wrapped by the error of an action that the caller may not use.
var ErrForbidden = errors.New("permission denied")

// A Caller is the user on whose behalf an action runs. The zero Caller may do nothing.
type Caller struct {
	population.User
	console bool
}

// Console is the caller of a command without --as. It may do everything, because whoever reaches
// the control port can also read the station's keys. Logs record it as user 0.
var Console = Caller{console: true}

// As returns the Caller for u.
func As(u population.User) Caller { return Caller{User: u} }

// IsConsole reports whether c is [Console].
func (c Caller) IsConsole() bool { return c.console }

// May reports whether c is the console, or an enabled user with one of the roles.
func (c Caller) May(roles []population.Role) bool {
	return c.console || !c.Disabled && slices.Contains(roles, c.Role)
}

// Require returns an error that wraps [ErrForbidden] unless c.May(roles).
func (c Caller) Require(roles []population.Role) error {
	if c.May(roles) {
		return nil
	}
	return fmt.Errorf("%w: the role of user %q does not allow this action", ErrForbidden, c.Login)
}

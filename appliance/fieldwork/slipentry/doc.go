// Package slipentry converts the rows of a collaborator's slip (phiếu thu tin, P0/CTV) into
// register entries. It defines the slip's tables and columns, parses and validates rows with
// the forms of package forms, and records approved slips. Package slip stores the rows as
// typed.
//
// The station's pages and the phone app share this package. The browser build omits [Approver],
// the only part that writes to the register.
package slipentry

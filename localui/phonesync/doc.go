// Package phonesync is the station's side of syncing with collaborators' phones. It invites
// phones and applies their messages to the monthly slips. It sends each phone the register of
// its areas and the status of its slips.
//
// A message is acknowledged only when its effects are durable, and applying it twice changes
// nothing. The office's edits are never overwritten. Rows that no longer fit in a slip are held
// for the officer, with the reason. Data from a phone reaches the register only through a slip
// that the office approves.
//
// The transport is behind the Mail interface.
package phonesync

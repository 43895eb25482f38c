// Package phones stores a station's state for each collaborator's phone: invitations, message
// counters, and rows that could not be added to their slip. The register, not this package, is
// the authority on which phones are paired or closed. The package does not decode messages.
//
// Each phone has one encrypted file, which is rewritten and synced before a change returns.
// Backups include these files. A lost file is rebuilt from the register; messages are then
// processed again, which is harmless.
package phones

// Package inventory is the registry of everything that a station stores.
//
// Kinds lists each kind of file with its class, how it is verified, and whether it is
// copied to backups and replicated to the hub. Doctor, repair, backup, restore and
// replication have no lists of their own. Code that stores a new file adds a kind here; a
// test fails on any file of a station that no kind matches.
//
// An item is one file, named relative to the station's directory, with slashes. Its
// content is what the file holds in clear. An Inventory lists, reads, verifies and restores
// the items of one station. Its ledger records which items were saved, so that a deleted or
// truncated file is noticed.
//
// The journal, the checkpoints and the view are listed here, but package store verifies,
// copies and repairs them.
package inventory

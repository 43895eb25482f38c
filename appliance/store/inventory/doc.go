// Package inventory lists, verifies and restores the files that a station stores.
//
// Kinds lists each kind of file with its class, how it is verified, and whether it is backed up
// and replicated to the hub. Doctor, repair, backup, restore and replication have no lists of
// their own. Code that stores a new file adds a kind here; a test fails on any file of a
// station that no kind matches.
//
// An item is one file, named relative to the station's directory, with slashes. Its content is
// the file's decrypted data. An Inventory manages the items of one station. Its ledger records
// which items were saved, so that a deleted or truncated file is detected.
//
// The journal, the checkpoints and the view are listed here, but package store verifies, backs
// up and repairs them.
package inventory

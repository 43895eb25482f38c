// Package derived stores what a hub node computes from its registers, so that a restart need not
// compute it again, and indexes the persons by number in memory.
//
// The files are local to the node. They are not part of the replicated state, of snapshots or of
// backups, and any of them can be deleted at any time. Each is checksummed and names the program, the
// fold version and the chain hash from which it was computed; a reader ignores it on any mismatch. The
// files hold health data by person id, so they have the same permissions as the state next to them.
package derived

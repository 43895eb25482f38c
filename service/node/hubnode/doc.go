// Package hubnode is a server of the province as a running process: raft, the port for
// stations, pages, releases, copies, and what it answers the verbs. It refuses to know
// flags.
package hubnode

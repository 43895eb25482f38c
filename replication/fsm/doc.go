// Package fsm implements the hub's raft state machine. It decides whether a batch is accepted,
// is a duplicate, leaves a gap, forks the history or comes from a fenced station. These
// outcomes are reported in a Result, not as errors.
//
// The package defines the raft commands, the keys and rows of the hub's state, and the snapshot
// format. The state includes the raft index of its last command. Register rows are written by
// package register, with the same code as at the station.
//
// Applying is deterministic: it uses no clock, no random numbers and no map order. After a disk
// error or an unknown command the node stops with ErrStopped rather than diverge from the
// others.
package fsm

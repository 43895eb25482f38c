// Package replicationtest runs a three-node hub and simulated stations in one process, for
// tests. It can kill nodes and partition the network, and Cluster.Check verifies that no
// acknowledged record was lost.
//
// The hub is real: it uses raft, the state machine, TLS and a temporary directory. Stations
// hold their journals in memory and write valid, signed entries about synthetic persons.
package replicationtest

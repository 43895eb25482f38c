// Package replication has no code. Its subpackages replicate a station's journal to the hub, as
// described in DESIGN.md:
//
//   - identity: keys, certificates and TLS configuration
//   - batch: the encoding of records
//   - link and courier: transport over the network and in files
//   - spoke: the station's client
//   - fsm, hub and docstore: the raft cluster and its state
//   - province: the province's use of the replicated registers
//   - replicationtest: a test cluster with fault injection
//
// Packages batch, link, courier and spoke treat entries as opaque. Package fsm folds them with
// the same register package as the station, and hub and province read the resulting registers.
package replication

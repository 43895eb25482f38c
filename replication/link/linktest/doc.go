// Package linktest provides in-memory implementations of link.Intake and link.Releases, for
// testing stations and measuring traffic. Intake accepts and rejects batches by the same rules
// as the hub's state machine, but does not fold or persist records.
package linktest

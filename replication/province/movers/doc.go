// Package movers matches moves between the province's communes, so that each person is counted
// once. It pairs departures with arrivals, lists unmatched moves, finds persons who are counted
// twice or not at all, and notifies the stations (see package unmatched). It never writes to a
// station's journal.
//
// A [Result] is derived from the hub's state at one raft index. Each node computes it in memory
// in the background; only the leader notifies stations. DESIGN.md has the matching rules.
package movers

// Package movers counts each person of the province once. It pairs departures with arrivals,
// keeps what has one side only in suspense, finds persons who stand in two books, and tells
// the stations (package suspense). It writes no record of any station.
//
// A Result follows from the hub's state at one raft index. Each node works it out in memory,
// in the background; only the leader sends letters. DESIGN.md has the rules.
package movers

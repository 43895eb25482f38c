// Package submissions tells the province which months are complete, which are late and why, and
// adds up any form for any months and communes.
//
// A station's month is open, closed or signed; a commune's is that of its slowest station. It
// is complete when it is closed, for then no event can be added. It is late when it is not
// signed after its deadline (Calendar). Every sum says how many communes are complete (report.Cover).
//
// Only the leader hears a station's hello. It writes what differs from the one before to the
// shelf "word", so every node gives the same reasons. A hub cannot tell a dead line from a dead
// PC: "no line" needs a sign (a courier's file, or records that were announced and never came),
// and all else is "silent".
//
// Whatever is counted of a book is kept until its watermark moves (hub.Keep), and Run counts the
// usual periods ahead. The package writes no record and changes no figure.
package submissions

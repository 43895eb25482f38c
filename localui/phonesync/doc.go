// Package phonesync is the station's end of the collaborators' phones: it invites them,
// takes their letters into the slips of the month, and writes what goes back, the book of
// their areas and what became of their slips.
//
// A letter is taken when all that it says is durable; taken twice it changes nothing. What
// the office has changed is never written over, and what has no place in a slip any more
// waits for the officer with the reason. Nothing of a phone reaches the book but through a
// slip that the office approves.
//
// It refuses to know how letters travel (Mail) and how slips look.
package phonesync

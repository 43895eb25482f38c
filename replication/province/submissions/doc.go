// Package submissions tracks the communes' monthly, quarterly and yearly reports: which are complete,
// which are late and why. It also aggregates any report form over any months and communes.
//
// It reads a [Source]: a hub's registers ([FromHub]), or the summaries that a district or the nation has
// stored ([Archive]). A [Publisher] makes a hub's summaries; see appliance/reporting/summary/DESIGN.md.
//
// A station's month is open, closed or signed; a commune has the state of its slowest station.
// A closed month is complete. A report is late if it is unsigned after its [Deadline]. Sums use a signed
// report until its new edition arrives, and every board lists what is [Outstanding] for any period.
// Every aggregate gives each commune's coverage.State
// (report.Cover). The board also shows each commune's [Contact].
//
// Paper reports supply the months and former communes that the registers lack. linesource.go has the rule
// that gives each row and span of months one source. Only a hub applies it; the nation receives the results.
// The province may postpone the month from which a book counts ([CountedBooks]). A book whose population
// is far from that of a form raises a [Doubt].
// An office's [OwnTotal] of a past year is kept apart from its sums.
//
// Only the leader receives the health information in a station's hello. It stores changes in
// the collection "word", so every node reports the same reasons. The hub cannot distinguish a
// broken connection from a broken PC, so it reports [NoConnection] only with evidence (a
// courier file, or announced records that never arrived), and otherwise [Silent].
//
// The counts of a register are cached until its watermark advances (hub.CachedResult), and [Run]
// precomputes the month that is due. The package never writes to a station's journal.
package submissions

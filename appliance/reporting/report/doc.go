// Package report counts the book of a station for a span of months: the rows
// of a form, the balance
//
//	end = start + births − deaths + arrivals − departures + registered
//	      + corrections (missed, double, out of scope) ± moves inside
//
// by sex and by age, and the stock at the end by sex, age and hamlet. A report
// is a pure function of a register view and its options: station and hub run
// the same code, so they agree or one of them is wrong. Every number opens to
// the persons behind it (People).
//
// It owns what the numbers mean and the layouts of forms, which are dated data
// (layouts/*.json). A row of a layout names a number of this package, or puts together
// what it counts (formula.go), so that a form of a later circular is data alone. A
// layout that counts entries of a level that is not folded yet is not offered. It
// refuses to guess: what the signed forms do not settle is marked provisional, and
// nobody is counted as under age whose age is not certain. It writes nothing, reads no clock and checks no rule.
//
// # What is counted
//
// docs/cach-tinh.md defines every row. A person is in the stock at the end of a month
// when a stay as a usual resident began to count in that month or before and has not
// ended (residents.go). An entry counts in the month stored with it, but never before
// the month of its date. So a late event changes the first month still open, not a
// report that was sent. An amendment or annulment of what counted in a closed month
// does change that month, but not its signed report (signed.go): the next report starts
// with what was signed, and has a line for what was corrected since (past.go). Where a
// person is counted follows the areas of the household; hamlet and collaborator of an area
// are those at the end of the report's months (package territory). Sex is that of today.
//
// # What is not known
//
// Unknown is not zero. Before the book's opening date rows are Blank or Incomplete, unless
// the commune's earlier totals were carried in (carried.go). A figure that the office
// did not type is Blank. A row counts the persons it cannot classify apart from its value,
// with the facts that the book lacks (gap.go). Signed reports keep these marks.
package report

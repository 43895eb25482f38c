// Package facts derives from a register everything that reports and queries count, in all its months,
// as rows of fixed width that hold no names and no pointers.
//
// A [Spell] is a run of months at whose ends a person has the same household and [Traits]. An [Event] is
// a birth, a move, a marriage or the like, in the month in which it counts. [Of] returns the facts of a
// view. They are a cache: the register remains the source of truth, and they can be derived again at any
// time.
//
// Facts are canonical. Those that a [Cache] has updated record by record equal those that [Derive]
// computes from scratch, so the nightly check can compare them. A [Memo] keeps a result until the rows change.
// A [Tally] is updated with them, from the rows of the persons who changed. The nightly check discards both.
package facts

// Package borders says which communes the province has on a day, and to which of them each
// household counts. So any months can be counted in old or new borders, and several stations
// of one commune add up to it.
//
// A household begins in the commune of its station. Changes lead it on, in the order of their
// days: those that the province entered (Change, on the shelf "border") and those that its
// station wrote (population.UnitChanged). A change also tells the past. A household that it
// lists lay in the commune that it leaves; so did an area that bears the code of a merged commune.
// Where nothing tells how a book was divided, it stays whole under its own code.
//
// The package rewrites no record: a change that is taken back leaves no trace in any figure.
// Events keep the meaning with which they were written. A move between two books stays a
// departure and an arrival after a merger, and a move inside one book stays that after a split.
package borders

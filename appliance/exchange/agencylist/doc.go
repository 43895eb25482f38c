// Package agencylist makes the lists that other offices ask a commune for: children for
// the first grade, men for the military register, voters, children to be insured,
// birthdays of the old, women with a right to support.
//
// It owns who is on such a list on a day, and its columns: those of the form of the
// office that asks, and no more. Lists are data, in one table (lists.go). On a list
// is a usual resident of today; the day says which ages count, and may lie ahead.
//
// It refuses to guess. Who may belong and may not, because the book lacks a date of
// birth, is named apart. What the book does not know stays empty, and the remarks of
// the row say so. It keeps no access log: who hands a list out does.
package agencylist

// Package review goes through the book house by house: for the change of the A0
// book every five years, which gives the households new numbers, and for the review
// of a year, which does not. A review may take months and be left at any time.
//
// It is an operation of the register, and what it finds are entries of its series.
// Of a household that is as the book has it, the series has a HouseholdChanged that
// changes nothing. So what was gone through is as durable as the book itself, and
// every copy has it.
package review

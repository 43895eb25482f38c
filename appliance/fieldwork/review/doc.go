// Package review tracks a household-by-household check of the register. There are two kinds:
// the five-yearly renewal of the A0 book, which renumbers the households, and the yearly
// review, which does not. A review may last months and can be interrupted at any time.
//
// A review is an operation in the register, and its results are entries of that operation. A
// correct household is recorded as a HouseholdChanged entry that changes nothing. Progress is
// therefore as durable as the register and is included in every backup.
package review

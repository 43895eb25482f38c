// Package indicator turns the monthly sums of a place into the figures of population
// statistics: rates, shares and ratios, each with its counts and its interval.
//
// A Series is counted once from a book (report.Series). Series add up, so a province is the sum
// of its communes and no figure reads a person again. An event belongs to the month in which it
// counts, as in the forms. Figures follow the book as it is now; a signed report does not change.
//
// A rate is events over person-years. The person-years of a month are the mean of the persons at
// its two ends, times its days over the days of its year. So a quarter's rate is a yearly one.
// A book that begins inside a period counts from the middle of its first month.
//
// The package refuses to know a person, a page or a clock.
package indicator

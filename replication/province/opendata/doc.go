// Package opendata makes the file that a province gives to everybody: one long CSV a year.
//
// Every number in it is exact or hidden. Counts from 1 to 4 are hidden, and with each of them the
// other corners of a box in its table (the hypercube method), so that no total gives it away: not
// that over communes, sexes or ages. Nor does the growth between the files of two years tell a
// count of births, deaths or moves. The file does not say which hidden cells are the small ones.
//
// A year is counted once, when it is published, and kept on the desk's shelf "open-data": a file
// that followed the register would tell each late entry by its difference. Nothing protects
// against somebody who knows hidden cells from elsewhere, or compares two editions of one year.
// Where a commune's whole stock of a sex is hidden, as beside a few persons of unknown sex, the
// year before and the flows may tell it.
//
// The package refuses to publish anything about health or ethnic group, or below a commune.
package opendata

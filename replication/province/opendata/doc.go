// Package opendata publishes a province's public statistics as long-format CSV files: one per year with its
// communes, and one per month and quarter with the province's births, deaths and population.
//
// Every number is either exact or suppressed. Counts from 1 to 4 are suppressed, along with
// enough other cells (the hypercube method) that they cannot be derived from the totals over
// communes, sexes or ages. Nor can small counts of births, deaths or moves be derived from the
// growth between two dates, or from the files of other periods; see [disclosure.Editions]. Nor can a suppressed
// population be derived from another date and the events since. A year's file does not reveal which
// suppressed cells are the small ones.
//
// A period is counted once, on publication, and stored in the collection "open-data"; a file that
// tracked the register would reveal each late entry. There is no protection against a reader
// who knows or guesses suppressed cells, or compares files from before and after a correction.
//
// The package publishes nothing about health or ethnicity, and nothing below the commune level.
//
// [Nation] publishes the yearly file for the nation, its regions and its provinces. It cannot see the files that
// the hubs have published, so it protects what they would hide if they published now.
package opendata

// Package opendata publishes a province's public statistics as one long-format CSV file per year.
//
// Every number is either exact or suppressed. Counts from 1 to 4 are suppressed, along with
// enough other cells (the hypercube method) that they cannot be derived from the totals over
// communes, sexes or ages. Nor can small counts of births, deaths or moves be derived from the
// growth between two years. The file does not reveal which suppressed cells are the small ones.
//
// A year is counted once, on publication, and stored in the collection "open-data"; a file that
// tracked the register would reveal each late entry. There is no protection against a reader
// who knows suppressed cells from another source or compares two editions of one year. If a
// commune's total for one sex is suppressed, as happens with a few persons of unknown sex, the
// previous year and the flows may reveal it.
//
// The package publishes nothing about health or ethnicity, and nothing below the commune level.
//
// [Nation] publishes the same file for the nation, its regions and its provinces. It cannot see the files that
// the hubs have published, so it protects what they would hide if they published now.
package opendata

// Package quality measures how many data errors the product detects. It plants realistic errors
// in the book of a synthetic commune, imports the book into a station, and counts what the
// import, the rules, the duplicate search and the comparison with external lists find. It has
// no detector of its own.
//
// The error rates come from reviews of real books. A duplicate is written as if by another
// clerk, so its tone marks, spelling, middle name or date may differ. The book also contains
// distinct people who look like duplicates.
package quality

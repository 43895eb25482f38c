// Package circular parses, signs and verifies circulars: files of dated report layouts, code
// lists and deadlines. The province signs a circular and a station adopts it with a journal
// entry, so a new regulation needs no new release. The station and the hub read the same entry
// and compute the same reports.
//
// The package defines version 1 of two formats: the JSON of a circular and the signed file that
// wraps it. Package report defines what the rows of a layout count.
//
// A file with any unknown field is rejected. An adopted circular that can no longer be parsed
// is skipped and reported as an error.
package circular

// Package circular reads what a new circular changes in forms and lists: dated data
// that the province writes and signs, and that a station adopts by an entry, so that no
// program needs to be replaced. Station and hub read the same entry and count alike.
//
// It owns two formats, JSON of a circular and the signed file around it, both of version
// 1. What the rows of a form count belongs to package report.
//
// A file is refused whole when one word of it is not understood. An adopted one that a
// later program or this one cannot read any more is passed over and said, never guessed.
package circular

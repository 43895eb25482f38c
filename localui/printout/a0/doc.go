// Package a0 draws the sheets of the A0 book (Sổ ghi chép ban đầu về dân số) as a
// PDF, one household after the other, into a stream.
//
// It gets words and draws them: who may see them, and from which register they
// come, is known to those who ask. A sheet is a landscape A4 page with the three
// parts of the paper book: I who lives there, II contraception month by month, III
// what changed. Before the households of an area may stand its cover and the list of
// its streets. A household that needs more room goes on, on sheets 100.1, 100.2 …
package a0

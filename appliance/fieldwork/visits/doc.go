// Package visits is what a collaborator has to ask on her next round: what the book waits
// for and what it lacks, house by house in the order of the bảng kê.
//
// Paper, pages and phones share it. It refuses to know how it looks, and who may see it.
package visits

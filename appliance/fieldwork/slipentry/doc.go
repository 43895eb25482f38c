// Package slipentry is the collaborator's slip (phiếu thu tin, P0/CTV) between the paper and
// the book: the tables with their columns, how a row as it was typed is read into the
// entries that the form of that table makes, and how an approved slip is written.
//
// Pages and phones share it; built for a browser it has no Desk, which writes. It refuses
// to know how a slip looks; package slip keeps what was typed, package forms reads it.
package slipentry

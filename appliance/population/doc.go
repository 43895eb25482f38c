// Package population defines the domain model of a commune's register: persons, households, areas, and
// the entries that change them.
//
// It defines the meaning and encoding of entries (kind, version, body), ids, partial dates and
// Vietnamese names. Its Fold functions compute the state of one entity from the entity's live (not
// annulled) entries. The package stores nothing, reads no clock and checks no rules; see package rules.
// An entry of an unsupported kind or version is never rejected: it is preserved as [Unknown].
//
// The encoding of each kind is defined once, by its visit method (layout.go). The binary codec, the
// JSON codec, [Normalize] and the tables of FORMAT.md all use it (the visitor pattern). Encodings are
// versioned and frozen; testdata/v1 holds their golden bytes.
//
// Terms follow two forms of Thông tư 01/2022/TT-BYT: A0/CTV, the household book, and P0/CTV, the
// collaborator's monthly slip.
package population

// Package dhis2 turns the communes' reports into a data value set of DHIS2, and sends it.
//
// The province says in a mapping what its DHIS2 calls each commune and each row of a form. A
// row is named with its layout, because a later circular may give its number another meaning.
// The desk keeps the mapping on the shelf "dhis2". The set has the bulk form of
// POST /api/dataValueSets, with the id schemes inside, so a file needs no settings at its import.
//
// The package refuses to keep a password, to send in the clear to another machine, to follow a
// redirect, and to send a set of which a dry run found any value wrong.
package dhis2

// Package agency manages the API tokens of other government agencies and serves the data that
// the tokens allow.
//
// A token is issued to one agency for one purpose. It gives access to the counts of its
// communes. It gives access to individual persons only on the lists that it names, and only
// with a legal basis. The province fixes the reference date for ages; an agency that could vary
// it could enumerate the whole population through a list of one age group.
//
// A token's counts are exact, hidden from 1 to 4, or rounded like public ones; see [Grant.Rule].
//
// A FHIR token gives a health record system the persons of its communes (see [Patient]), and nothing else.
//
// A token consists of "txa1-" ("txf1-" for FHIR), an 8-character id, "-" and 130 random bits. Only its
// SHA-256 is stored, in the collection "agency-token", so it cannot be recovered from a server or a backup.
//
// The package never returns data about pregnancy, contraception or screening, not even counts.
package agency

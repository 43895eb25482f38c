// Package courier reads and writes courier files, which replace the network link between a
// station and the hub. They travel by USB drive, phone or messaging app. A station's file holds
// its hello and batches, and the hub's holds its welcome. Both are encrypted with the secret of
// the station's epoch, which only those two have.
//
// A station's file may also hold a Query and Requests, which replace the HTTP requests of a
// connected station. The hub answers them with a Reply. Readers skip chunks of unknown kinds.
// Packages hub and spoke handle duplicate, late and lost files.
package courier

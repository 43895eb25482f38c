// Package offlinebook implements the subset of the register that a collaborator's phone holds
// for offline use.
//
// [Extract] copies the entries about the collaborator's areas from a station's register. It
// omits personal and insurance numbers, notes, addresses, residents of other areas and, unless
// she has access to it, all health data. [Decode] loads the result into an in-memory [Book],
// which packages forms, slipentry and rules use in place of the register.
//
// The package stores nothing. The browser build omits Extract and so does not link the database.
package offlinebook

// Package offlinebook is the part of the population book that a collaborator has on her phone:
// what the rules and forms need to know of the areas she keeps, in memory.
//
// Cut takes it out of a station's register and leaves behind what is not hers to know:
// personal and insurance numbers, notes, addresses, who lives elsewhere, and, unless she
// keeps those tables, everything about health. Read makes a Book of it, beside which
// packages forms, p0 and rules work as beside the register.
//
// It refuses to keep anything: a Book is thrown away with the page that reads it. Built
// for a browser the package has no Cut, and so no database underneath.
package offlinebook

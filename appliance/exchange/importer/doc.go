// Package importer imports a commune's existing population book from a spreadsheet into the register.
// The web pages and the command line use the same steps:
//
//	tablereader.Read     decode the file
//	columnmap.Analyze    identify the columns; collect questions
//	Assemble             group the rows into households and areas
//	Preview              report what Run would do, without writing
//	Run                  record households, relatives and health data as one operation
//
// A value that cannot be parsed, or that violates a hard rule, is dropped and the rest of its row is
// imported. The value is saved in the household's note, and ListMissing reports it until a user fills
// it in. A row is rejected, with its row number and a reason, only if it has no name, its household has
// no head, it duplicates another row, or its person is marked as dead or departed and such rows are
// skipped.
//
// An import is identified by the file's digest. Importing the same file again resumes an interrupted
// import, or adds only what a finished one left out. Registrar.Undo reverts a whole import. Another
// file about the same people, such as a corrected one, is matched against the register: existing
// persons are not duplicated, new persons join their households, and values replace only empty or
// imported ones. Manual edits are never overwritten.
//
// Health data (mục II) keeps its own dates. A contraceptive method counts as new only if it started
// after the register's opening date. A health list, a sheet with only health data, adds no persons:
// each row is matched to an existing person or returned as an [UncertainMatch] for the user to resolve.
// In an empty register, IDs are assigned in file order.
//
// The importer does not guess ambiguous or missing values, and never logs cell contents.
package importer

// Package importer reconciles a list of persons with the register. Pages and commands use the same steps:
//
//	tablereader.Read     decode the file
//	columnmap.Analyze    identify the columns; collect questions
//	Assemble             group the rows into households (heads.go) and areas
//	Preview              match and plan; return the differences as items for the user to decide
//	Run                  match and plan again, and write the accepted items as one operation
//
// Matching covers the whole file before anything is written. Package rowmatch finds the persons, the
// persons identify households (homes.go), and the households identify areas and former communes
// (areas.go). Planning and writing proceed by unit: a household, or several between which persons may
// move. Preview and Run plan a unit with the same code. Preview submits its commands to
// Registrar.DryRunSeries, so it also meets the rules that Run meets. After a decision, Preview plans only
// the affected units again (revise.go), unless the register has changed or the match depends on the decision.
//
// Additions, and corrections of values that only an import had set, are written by default. An event,
// or a change to a value that was typed, is newer or is more precise, needs a decision; see [Kind].
// An import removes nobody.
//
// A value that cannot be parsed, or that violates a hard rule, is dropped and the rest of its row is
// imported. The value is saved in the household's note, and ListMissing reports it until a user fills
// it in. A household without a head gets one. Every row that is not imported has a [Refusal].
//
// An import is identified by the file's digest. Importing the same file again resumes an interrupted
// import, or adds only what a finished one left out. Registrar.UndoOperation reverts a whole import.
//
// Health data (mục II) keeps its own dates. A contraceptive method counts as new only if it started
// after the register's opening date. A health list, a sheet with only health data, adds no persons.
// In an empty register, IDs are assigned in file order.
//
// The importer never logs cell contents.
package importer

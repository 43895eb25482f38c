// Package importer brings a commune's existing book in from a list of persons
// that package roster understands, in steps that pages and command line share:
//
//	table.Read           the file
//	roster.Understand    how it is read; questions, corrections
//	Assemble             the households and areas of the file
//	Foresee              what Run would do, nothing is written
//	Run                  records households, named relatives and mục II, under one operation
//
// A value that cannot be read, or that a hard rule refuses, costs that value and
// not the person: it stands in the household's note and is listed by Missing
// until somebody has filled it in. A line is left out only when it has no name,
// when its household has no head, when the same person stands on another line, or
// when it is marked as gone and the answer leaves such lines out; it is then refused with its number and the reason.
//
// The operation is known by the file's digest: broken off, the same file goes on
// where it was; finished, it adds only what was left unread; as a whole it is undone with
// registrar.Undo. Another file of the same people, a mended one say, finds them
// in the book: who is there is not written again, new persons join their
// households, and values go where none were, or where the import itself had put
// others. What somebody has written since is never overwritten.
//
// Facts of mục II keep their own dates. A method is new only if it was started after
// the book opened. The rows of a separate list add nobody: each is matched to a person
// in the book, or returned as a Doubt to be answered. In an empty book, ids follow the
// order of the file.
//
// It refuses to guess what a word means when it may mean two things, to invent
// what is not written, and to repeat the content of a cell in a log.
package importer

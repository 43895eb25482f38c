// Package timeline derives a person's contraception, pregnancies and children from the entries of the book.
// Reports, pages, rules, visit lists, phones and hand-overs all read it, so they agree.
// Nothing is stored: the rules below also apply to books that an earlier release wrote.
//
// Entries are ordered by their dates, and merged duplicates are one person.
//
//   - A pregnancy ends the method in use. So does a birth or a miscarriage whose pregnancy was never recorded.
//   - Starting another method stops the current one. Starting the same method again replaces it and is not a stop.
//   - A pregnancy ends with a birth, a recorded end, or a new method that excludes it. Otherwise it lapses
//     30 days after the due date, or 310 days after it was noticed.
//   - A vasectomy belongs to the man, also when it was recorded for his wife. It counts for whoever is married to him.
//   - A start, stop or pregnancy counts once, in the first period in which the book knew of it.
//     It does not count if it happened before the book was opened or while the person lived elsewhere.
//
// Functions that take a Book also run on phones. A Reader needs the whole register.
package timeline

// Package kin infers who is whose mother, husband or wife where the book does not say.
//
// Lists and slips give each person's relation to the head of the household, not to the
// other members. Infer reads the remaining links from relation, age, marital status,
// family name and line order. The links are derived when the book is read and are never
// stored, so they also hold for books that an earlier release imported, and a link that
// an entry states always wins. An entry that sets the mother or spouse to nobody stops
// the inference for that person.
//
// A household is examined as it stood on each day on which someone entered it. Later
// moves, deaths and changes of head therefore leave the links as they were.
//
// Where several answers are plausible the result is a doubt with its candidates, and no
// link.
package kin

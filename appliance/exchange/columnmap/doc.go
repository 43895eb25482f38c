// Package columnmap understands a list of persons in a table: where it begins,
// what each column holds and how its values are to be read.
//
// It judges columns, never single cells: 3/4/1980 is the third of April where
// another row of the column has 25/12, and the fourth of March where one has
// 12/25. What the list itself does not tell is a Question, asked once for the
// file. What a person answers or corrects is a Mapping, which is kept and fits
// the next file with the same header.
//
// A value that cannot be read costs that value, not the person: it is listed as
// Lost, with its line. Nothing is concluded that is not written.
//
// Nothing is dropped silently. Each row that is not empty is a Person or an Aside
// with its reason, and each column that has values is read or listed by Plan.Unused.
// A column is identified by its heading, its values and its neighbors.
//
// The columns of mục II give a person's Health. A sheet that has them but no
// households is a list about persons who are in the book (Person.Listed).
//
// The steps: Understand makes a Plan, which a page can show; Plan.People gives
// the persons as the plan reads them. Neither knows of a book or of households:
// the importer and the comparing of lists are built on it.
package columnmap

// Package kin infers mothers and spouses that the register does not state.
//
// Lists and slips give each person's relation to the head of the household, not to the other
// members. [Infer] derives the remaining links from relation, age, marital status, family name
// and line order. The links are computed on read and never stored, so they also apply to
// registers that an earlier release imported. A link stated in an entry always wins, and an
// entry that sets the mother or spouse to none disables the inference for that person.
//
// A household is examined as it was on each day on which a person joined it. Later moves,
// deaths and changes of head therefore do not change the links.
//
// If no candidate is likely enough, the result is a doubt: a [Link] that lists Candidates and
// has no Other.
package kin

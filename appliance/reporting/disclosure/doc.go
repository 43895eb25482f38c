// Package disclosure is the one rule for counts that leave the office: open data, the API,
// yearbooks and published tables.
//
// Every published count is exact. Counts from 1 to 4 are hidden, along with enough other cells
// (the hypercube method) that totals do not reveal them. A reader cannot tell which hidden cells
// are the small ones. A [Table] applies the rule to any table of counts. A [Filter] applies it to
// the indicators of a region, for any period. [Editions] applies it to the months and quarters that a
// province publishes one by one. A [Cache] lets filters share their work while the months stay the same.
//
// The rule does not protect against a reader who knows hidden cells from another source, or who
// compares what was published before and after a change to the register.
package disclosure

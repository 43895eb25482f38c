package report

import (
	"slices"
	"strings"
)

// MayOvercount reports whether r.Value includes unclassified persons. A row of couples without a method counts
// every wife who has no method in the book, even if nobody has asked her; see sieve.test.
func (r Row) MayOvercount() bool {
	return r.Unclassified > 0 && r.LacksMethodList() &&
		slices.Contains(strings.FieldsFunc(r.ID, func(c rune) bool { return c == '.' || c == '+' }), "using_none")
}

// LowerBound returns a number of persons that certainly belong in the row.
func (r Row) LowerBound() int {
	if r.MayOvercount() {
		return max(r.Value-r.Unclassified, 0)
	}
	return r.Value
}

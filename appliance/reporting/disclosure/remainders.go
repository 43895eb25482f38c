package disclosure

import (
	"math"

	"tramxa/appliance/population"
	"tramxa/appliance/reporting/indicator"
	"tramxa/appliance/reporting/report"
)

// remaindersOf returns the counts that a reader gets by subtracting the numerator, denominator and unknown cases
// of i from each other, from the number of events, or from those of another indicator. The number of results
// depends only on i.
func remaindersOf(i indicator.Indicator, s *indicator.Sum) []int {
	f := i.Of(s)
	n := func(e indicator.Event) int { return int(s.Events[e]) }
	of, undated := int(math.Round(f.Of)), n(indicator.MotherAgeUnknown)
	list := []int{of - f.Count, f.Unknown}
	unrecorded := func(e indicator.Event) int { return min(of, 1) * (n(e) - of - f.Unknown) } // in a place's other books
	switch i.Code {
	case "third_births", "young_mothers", "early_marriage":
		return list
	case "newborn_screening":
		return []int{of - f.Count, unrecorded(indicator.Births)}
	case "premarital_check":
		return []int{of - f.Count, unrecorded(indicator.Married)}
	case "fertility": // its unknown cases include the mothers under 15 or over 49
		return []int{f.Unknown, undated, f.Unknown - undated}
	case "prenatal_screening":
		return append(list, undated, undated-f.Unknown, unrecorded(indicator.Births))
	case "premarital_couples":
		return append(list, n(indicator.SecondPartners))
	case "second_births": // it counts twins once, and third_births twice
		unknown, third := n(indicator.OrderUnknown), n(indicator.ThirdBirths)
		known := n(indicator.Births) - unknown
		return append(list, unknown, unknown-f.Unknown, known-of, of-f.Count-third, known-f.Count-third)
	}
	return nil
}

// showsRemainders reports whether all remainders of i are shown for a row and the months m.
func (f *Filter) showsRemainders(i indicator.Indicator, row int, m report.Months) bool {
	if i.Code == "any_method" || i.Code == "modern_method" {
		return !f.unknownCouples(i, m.To).Hidden(Cell{row})
	}
	for at := range remaindersOf(i, new(indicator.Sum)) {
		if !f.showsEvents(need{measure: i.Code, remainder: 1 + at}, row, m) {
			return false
		}
	}
	return true
}

// unknownCouples returns a table that hides the region's unknown cases of a contraception rate if necessary. They
// are the couples without a method in only some books.
func (f *Filter) unknownCouples(i indicator.Indicator, end population.Period) *Table {
	return f.table(tableKey{measure: "couples", remainder: 1, months: single(end)}, func() *Table {
		t := NewTable(1 + len(f.parts))
		if f.separates(single(end), func(s *indicator.Sum) bool { return i.Of(s).Unknown > 0 },
			func(row int) bool { return f.couples(end).Hidden(Cell{row, noMethod}) }) {
			t.Hide(Cell{})
		}
		return t
	})
}

// separatesBooks reports whether the region's denominator of a health share, which omits the books that do not
// record it, would reveal a count that hides another. hides reports whether a row hides its part of that count.
func (f *Filter) separatesBooks(i indicator.Indicator, m report.Months, hides func(row int) bool) bool {
	return i.Health && f.separates(m, func(s *indicator.Sum) bool { return i.Of(s).Unrecorded == 0 }, hides)
}

// separates reports whether a sum over the parts that include accepts would have some hidden rows, but not all.
func (f *Filter) separates(m report.Months, include func(*indicator.Sum) bool, hides func(row int) bool) bool {
	sides := make(map[bool]bool)
	for part, s := range f.sumsOf(m) {
		if hides(1 + part) {
			sides[include(s)] = true
		}
	}
	return len(sides) > 1
}

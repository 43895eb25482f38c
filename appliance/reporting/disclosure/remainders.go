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
	switch i.Code {
	case "third_births", "young_mothers", "early_marriage":
		return list
	case "newborn_screening", "premarital_check":
		return list[:1]
	case "fertility": // its unknown cases include the mothers under 15 or over 49
		return []int{f.Unknown, undated, f.Unknown - undated}
	case "prenatal_screening":
		return append(list, undated, undated-f.Unknown)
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
	for at := range remaindersOf(i, new(indicator.Sum)) {
		if !f.showsEvents(need{measure: i.Code, remainder: 1 + at}, row, m) {
			return false
		}
	}
	return true
}

// showsWomen reports whether the counts behind the denominator of the fertility rate are shown: those of the
// women aged 15 to 49 and of unknown age, in each month.
func (f *Filter) showsWomen(row int, m report.Months) bool {
	for end := max(m.From-1, f.region.First); end <= m.To; end++ {
		for group := 15 / 5; group < AgeGroups; group++ {
			if (group < 50/5 || group == AgeGroups-1) && f.stock(end).Hidden(Cell{row, Female, 1 + group}) {
				return false
			}
		}
	}
	return true
}

// showsUnrecorded reports whether the region's unknown cases of a contraception rate may be shown. They are the
// couples without a method in only some parts, so they could separate two counts that hide each other.
func (f *Filter) showsUnrecorded(i indicator.Indicator, end population.Period) bool {
	kinds := make(map[bool]bool)
	for part, s := range f.sumsOf(single(end)) {
		if f.couples(end).Hidden(Cell{1 + part, noMethod}) {
			kinds[i.Of(s).Unknown > 0] = true
		}
	}
	return len(kinds) < 2
}

package pagekit

import (
	"tramxa/appliance/fieldwork/worklist"
	"tramxa/appliance/population"
	"tramxa/appliance/register"
)

// CountWork returns the result of count for the book's work lists, or 0 while they are computed in the background.
func (s *Station) CountWork(book *register.View, count func(*worklist.Lists) int) (int, error) {
	l, err := s.Worklists.Peek(book)
	if l == nil {
		return 0, err
	}
	return count(l), nil
}

// quickHouseholds is the number of households that a page can afford to count.
const quickHouseholds = 1000

// HouseholdCounts returns the number of open households by area. It returns nil while those of a large book are
// counted in the background, as after an import.
func (s *Station) HouseholdCounts(book *register.View) (map[population.ID]int, error) {
	if l, _ := s.Worklists.Peek(book); l != nil { // the view reports its own errors
		return l.Households(), nil
	}
	counts, read := make(map[population.ID]int), 0
	err := book.Whole().Households(func(h *population.Household) bool {
		if !h.Closed {
			counts[h.Area]++
		}
		read++
		return read <= quickHouseholds
	})
	if err != nil || read > quickHouseholds {
		return nil, err
	}
	return counts, nil
}

// HouseholdCounter returns a function that counts the open households of an area, even if that is slow.
func (s *Station) HouseholdCounter(book *register.View) func(area population.ID) int {
	counts, _ := s.HouseholdCounts(book) // HouseholdsOf meets the same error
	if counts == nil {
		return func(area population.ID) int { return len(book.HouseholdsOf(area)) }
	}
	return func(area population.ID) int { return counts[area] }
}

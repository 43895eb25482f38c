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

// HouseholdCounter returns a function that counts the open households of an area.
func (s *Station) HouseholdCounter(book *register.View) func(area population.ID) int {
	l, _ := s.Worklists.Peek(book) // the view reports its own errors
	if l == nil {
		return func(area population.ID) int { return len(book.HouseholdsOf(area)) }
	}
	counts := l.Households()
	return func(area population.ID) int { return counts[area] }
}

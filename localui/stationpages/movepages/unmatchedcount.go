package movepages

import "tramxa/appliance/register"

// CountUnmatched returns the sum of the counts on the tabs of the page of unmatched moves.
func (s *Pages) CountUnmatched(book *register.View) (n int) {
	var b unmatchedBody
	b.Cards, _ = s.unmatchedCards(book)
	b.tabs()
	for _, tab := range b.Tabs {
		n += tab.Open
	}
	return n
}

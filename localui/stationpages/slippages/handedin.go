package slippages

import (
	"tramxa/appliance/fieldwork/slip"
	"tramxa/appliance/register"
)

// recentUnapproved returns the unapproved slips that the home page and the menu count.
func (s *Pages) recentUnapproved(book *register.View) []slip.Key {
	const months = 3 // older slips were left on purpose, and the pages must load quickly
	return s.Slips.Unapproved(book.Areas(), s.ThisMonth()-months, s.ThisMonth())
}

// CountHandedIn returns the number of recent slips that wait for approval.
func (s *Pages) CountHandedIn(book *register.View) (n int) {
	if s.Slips == nil {
		return 0
	}
	for _, k := range s.recentUnapproved(book) {
		// The slip's own page reports a file that cannot be read.
		if now, err := s.Slips.Get(k); err == nil && (now.State() == slip.HandedIn || now.State() == slip.Approving) {
			n++
		}
	}
	return n
}

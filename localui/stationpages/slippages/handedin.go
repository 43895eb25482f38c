package slippages

import (
	"tramxa/appliance/fieldwork/slip"
	"tramxa/appliance/register"
)

// CountHandedIn returns the number of slips that wait for approval, in the months that SlipTodos looks at.
func (s *Pages) CountHandedIn(book *register.View) (n int) {
	if s.Slips == nil {
		return 0
	}
	for _, k := range s.Slips.Unapproved(book.Areas(), s.ThisMonth()-3, s.ThisMonth()) {
		// The slip's own page reports a file that cannot be read.
		if now, err := s.Slips.Get(k); err == nil && (now.State() == slip.HandedIn || now.State() == slip.Approving) {
			n++
		}
	}
	return n
}

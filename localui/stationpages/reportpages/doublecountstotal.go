package reportpages

import (
	"tramxa/appliance/register"
	"tramxa/appliance/registrar"
)

// CountDoubleCounts returns the number of questions on the page of events that count twice. It reads the whole book.
func (s *Pages) CountDoubleCounts(book *register.View) (int, error) {
	repeats, err := registrar.StoredRepeats(book)
	if err != nil {
		return 0, err
	}
	editions, err := s.editions.Get(book)
	return len(repeats) + len(doubleCountsIn(book, editions)), err
}

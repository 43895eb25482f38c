package reportpages

import "tramxa/appliance/register"

// CountDoubleCounts returns the number of questions on the page of events that count twice. The first call reads
// the whole book, and later ones follow its changes.
func (s *Pages) CountDoubleCounts(book *register.View) (int, error) {
	repeats, err := s.repeats.Count(book)
	if err != nil {
		return 0, err
	}

	editions, err := s.editions.Get(book)
	if err != nil {
		return 0, err
	}
	return repeats + len(doubleCountsIn(book, editions)), nil
}

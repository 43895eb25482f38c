package checkpages

import (
	"context"

	"tramxa/appliance/register"
)

// FreshCounts reports, for each step of a new station's checklist, whether its count is known. The counts are
// unknown while the work lists are computed in the background.
func (s *Pages) FreshCounts(ctx context.Context) map[string]bool {
	known := false
	_ = s.View(ctx, func(book *register.View) error { // the to-do lines report the error
		l, err := s.Worklists.Peek(book)
		known = l != nil
		return err
	})
	return map[string]bool{"visitors": known, "kin": known, "duplicates": known}
}

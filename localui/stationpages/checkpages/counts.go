package checkpages

import (
	"context"
	"time"
)

// countTimeout bounds how long the home page waits for counts over the whole book.
const countTimeout = 150 * time.Millisecond

// FreshCounts reports, for each step of a new station's checklist, whether its cached count is up to
// date. It also waits for the count of overwritten records. It must be called before the counts are read.
func (s *Pages) FreshCounts(ctx context.Context) map[string]bool {
	ctx, cancel := context.WithTimeout(ctx, countTimeout)
	defer cancel()
	head := s.Status().Head
	s.overwritten.Peek(head) // runs while the others are counted
	defer s.overwritten.WaitFresh(ctx, head)
	return map[string]bool{"visitors": s.visitors.WaitFresh(ctx, head), "kin": s.kinOpen.WaitFresh(ctx, head), "duplicates": s.duplicates.WaitFresh(ctx, head)}
}

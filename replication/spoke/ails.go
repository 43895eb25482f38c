package spoke

import (
	"errors"
	"time"

	"tramxa/replication/link"
)

// helloHolds is how long a link stays open without a hello or a batch: longer than a day without
// work, shorter than the two days after which the hub calls a station silent.
const helloHolds = 36 * time.Hour

// ails is what the station says is wrong with it.
func (s *Spoke) ails() link.Ails {
	if s.o.Ails == nil {
		return 0
	}
	return s.o.Ails()
}

// stoppedBy is why the attempt before ended for good; the hub may not have seen that itself.
func (s *Spoke) stoppedBy() link.Ails {
	switch err := s.Status().LastError; {
	case errors.Is(err, ErrRejected):
		return link.AilRejected
	case errors.Is(err, ErrForked):
		return link.AilForked
	}
	return 0
}

// stale reports whether the hello of an open link no longer tells how the station is. The
// link is opened anew then. So the hub also hears of a station that has nothing to send,
// and soon of a dead clock that was set.
func (s *Spoke) stale() bool {
	return s.ails() != s.said || s.now().Sub(s.saidAt).Abs() > helloHolds
}

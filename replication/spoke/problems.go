package spoke

import (
	"errors"
	"time"

	"tramxa/replication/link"
)

// helloMaxAge is how long a link stays open without a hello or a batch. It is longer than an
// idle day, and shorter than the two days after which the hub reports a station as silent.
const helloMaxAge = 36 * time.Hour

func (s *Spoke) problems() link.Problems {
	if s.o.Problems == nil {
		return 0
	}
	return s.o.Problems()
}

// stopReason returns the problem that ended the previous attempt to send, which the hub may not know about.
func (s *Spoke) stopReason() link.Problems {
	switch err := s.Status().LastError; {
	case errors.Is(err, ErrRejected):
		return link.ProblemRejected
	case errors.Is(err, ErrForked):
		return link.ProblemForked
	}
	return 0
}

// helloOutdated reports whether the open link must be reopened to send a new hello. This way
// the hub hears from idle stations, and soon learns that a wrong clock was corrected.
func (s *Spoke) helloOutdated() bool {
	return s.problems() != s.reported || s.now().Sub(s.reportedAt).Abs() > helloMaxAge
}

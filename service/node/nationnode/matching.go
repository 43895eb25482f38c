package nationnode

import (
	"context"
	"time"

	"tramxa/appliance/lib/ctxtime"
	"tramxa/appliance/lib/schedule"
)

// MatchingStatus is the part of 'nation status' about the nightly matching.
type MatchingStatus struct {
	At          time.Time `json:"at,omitzero"` // of the last pass that succeeded
	Unavailable []string  `json:"unavailable,omitempty"`
	Error       string    `json:"error,omitempty"` // of a later pass
}

func (n *Node) matchingStatus(ctx context.Context) *MatchingStatus {
	s, err := n.Matcher.Status(ctx)
	switch {
	case err != nil:
		return &MatchingStatus{Error: err.Error()}
	case s.Result == nil:
		return &MatchingStatus{Error: s.Error}
	}
	return &MatchingStatus{s.At, s.Unavailable(), s.Error}
}

func (n *Node) matchOnRequest(ctx context.Context) {
	n.Matcher.Run(ctx, n.log.For("matching", "nation"))
}

func (n *Node) matchNightly(ctx context.Context) {
	_ = n.scheduler.Run(ctx) // only returns ctx's error
}

func (n *Node) newScheduler() *schedule.Scheduler {
	log := n.log.For("matching", "nation")
	s := schedule.Scheduler{Dir: n.dir, Now: func() (time.Time, bool) { return time.Now(), true }, Log: log, Jobs: []schedule.Job{n.Matcher.Job(log)}}
	// The scheduler's long pause after a start spares an old PC. A server catches up after a minute.
	s.Sleep = func(ctx context.Context, d time.Duration) bool { return ctxtime.Sleep(ctx, min(d, time.Minute)) }
	return &s
}

package staff

import (
	"fmt"
	"time"
)

// Unauthenticated clients can cause denials, so their audit log entries are rate-limited. In
// each window a node writes the first refusalBurst entries of a kind and then one with the
// count of the rest. After refusalKinds kinds, further addresses are counted together.
const (
	refusalWindow = time.Hour
	refusalBurst  = 5
	refusalKinds  = 20
)

type refusalKind struct{ who, what, about, from string }

type refusalCount struct{ written, skipped int }

// refusals counts the denied requests in the current rate-limit window.
type refusals struct {
	since  time.Time
	counts map[refusalKind]refusalCount
}

// LogDenied queues an audit log entry for a denied request. It does not block, so the response time
// reveals nothing. The fields Who, What and About must not contain client input; only From may vary
// without limit.
func (o *Service) LogDenied(e Entry) {
	o.mu.Lock()
	defer o.mu.Unlock()
	e.At = o.now()
	o.rotateRefusals(e.At)
	counts, kind := o.refusals.counts, refusalKind{e.Who, e.What, e.About, e.From}
	if _, seen := counts[kind]; !seen && len(counts) >= refusalKinds {
		kind.from = "*"
	}
	c := counts[kind]
	if c.written < refusalBurst {
		c.written++
		o.queue(e.Edit())
	} else {
		c.skipped++
	}
	counts[kind] = c
}

// rotateRefusals starts a new rate-limit window if the current one is over. The caller holds mu.
func (o *Service) rotateRefusals(now time.Time) {
	if o.refusals.counts == nil || now.Sub(o.refusals.since).Abs() >= refusalWindow {
		o.summarizeRefusals(now)
		o.refusals = refusals{since: now, counts: make(map[refusalKind]refusalCount)}
	}
}

// summarizeRefusals queues audit log entries that count the denials not logged singly. The caller holds mu.
func (o *Service) summarizeRefusals(now time.Time) {
	for kind, c := range o.refusals.counts {
		if c.skipped > 0 {
			about := fmt.Sprintf("%d × %s %s", c.skipped, kind.what, kind.about)
			o.queue(Entry{At: now, Who: kind.who, What: "refused.repeated", About: about, From: kind.from}.Edit())
			o.refusals.counts[kind] = refusalCount{written: c.written}
		}
	}
}

package service

import (
	"context"
	"fmt"
	"log/slog"
	"time"
)

// Probe is a health check of one component of the program.
type Probe struct {
	Name    string                      // shown in the log and sent to the launcher; no personal data
	Timeout time.Duration               // timeout of one check; 0: 20 s
	Check   func(context.Context) error // returns nil if the component is healthy
}

// HealthOptions configures [Reporter.Health]. The zero value gives the timing of protocol 1.
type HealthOptions struct {
	Interval time.Duration // interval between rounds; 0: 10 s
	Rounds   int           // consecutive good rounds that confirm a trial; 0: 18, three minutes
	Log      *slog.Logger  // nil: discarded
}

// Health runs all probes periodically until ctx is done. It reports the program as alive to the
// launcher only if every probe succeeds within its timeout. On a trial start it confirms the
// version after enough consecutive good rounds. Call it once the program is ready.
//
// A probe that ignores its context counts as failing and is not run again until it returns.
// Without a launcher Health only logs.
func (r *Reporter) Health(ctx context.Context, probes []Probe, o HealthOptions) {
	if o.Interval <= 0 {
		o.Interval = 10 * time.Second
	}
	if o.Rounds <= 0 {
		o.Rounds = 18
	}
	if o.Log == nil {
		o.Log = slog.New(slog.DiscardHandler)
	}
	h := &health{reporter: r, o: o, open: r.Trial()}
	for _, p := range probes {
		if p.Timeout <= 0 {
			p.Timeout = 20 * time.Second
		}
		h.probes = append(h.probes, &probe{Probe: p})
	}
	tick := time.NewTicker(o.Interval)
	defer tick.Stop()
	for ctx.Err() == nil {
		h.round(ctx)
		select {
		case <-ctx.Done():
		case <-tick.C:
		}
	}
}

type health struct {
	reporter *Reporter
	o        HealthOptions
	probes   []*probe
	good     int    // consecutive good rounds
	open     bool   // a trial not yet confirmed
	last     string // the failure of the last round
}

// round runs all probes concurrently and reports the result.
func (h *health) round(ctx context.Context) {
	answers := make([]string, len(h.probes))
	done := make(chan struct{})
	for i, p := range h.probes {
		go func() {
			answers[i] = p.run(ctx)
			done <- struct{}{}
		}()
	}
	for range h.probes {
		<-done
	}
	if ctx.Err() != nil {
		return // failures during shutdown do not count
	}
	bad := ""
	for _, a := range answers {
		if a != "" {
			bad = a
			break
		}
	}
	h.note(bad)
	if bad != "" {
		h.good = 0
		h.reporter.Failing(bad)
		return
	}
	h.good++
	h.reporter.Alive()
	if h.open && h.good >= h.o.Rounds {
		h.open = false
		h.reporter.Confirmed()
		h.o.Log.Info("trial passed", "rounds", h.good)
	}
}

// note logs changes in health.
func (h *health) note(bad string) {
	switch {
	case bad == h.last:
	case bad == "":
		h.o.Log.Info("all probes pass again")
	default:
		h.o.Log.Error("probe failed", "probe", bad)
	}
	h.last = bad
}

// probe is a Probe with its outstanding call, if any.
type probe struct {
	Probe
	pending chan error
	since   time.Time
}

// run runs the probe within its timeout and returns the failure, or "" on success. The late
// result of an earlier call is discarded.
func (p *probe) run(ctx context.Context) string {
	limited, cancel := context.WithTimeout(ctx, p.Timeout)
	defer cancel()
	if p.pending != nil {
		select {
		case <-p.pending:
			p.pending = nil
		case <-limited.Done():
			return p.hangs()
		}
	}
	answer := make(chan error, 1)
	p.pending, p.since = answer, time.Now()
	go func() { answer <- p.Check(limited) }()
	select {
	case err := <-answer:
		p.pending = nil
		if err != nil {
			return oneLine(p.Name + ": " + err.Error())
		}
		return ""
	case <-limited.Done():
	}
	// A probe that honors its context is about to return a more specific error.
	select {
	case err := <-answer:
		p.pending = nil
		return oneLine(fmt.Sprintf("%s: no answer within %s: %v", p.Name, p.Timeout, err))
	case <-time.After(p.Timeout/10 + time.Millisecond):
		return p.hangs()
	}
}

func (p *probe) hangs() string {
	return fmt.Sprintf("%s: hangs for %s", p.Name, time.Since(p.since).Round(time.Millisecond))
}

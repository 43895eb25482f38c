package service

import (
	"context"
	"fmt"
	"time"
)

// runChild starts p and supervises it until it exits.
func (s *supervisor) runChild(ctx context.Context, p Program) runResult {
	if ctx.Err() != nil {
		return runResult{asked: true}
	}
	c, err := s.begin(p)
	if err != nil {
		return runResult{failed: oneLine("cannot be started: " + err.Error())}
	}
	defer c.drop()
	w := &watch{supervisor: s, program: p, child: c}
	return w.run(ctx)
}

// watch supervises one run of a program. Its counters are in ticks.
type watch struct {
	*supervisor
	program   Program
	child     *child
	ready     bool
	confirmed bool
	silent    int    // since the last message that resets the timeout
	age       int    // since ready
	failing   string // text of the last "failing", cleared by "alive"
}

func (w *watch) run(ctx context.Context) runResult {
	w.notifyStarting("")
	tick := time.NewTicker(w.Limits.tick())
	defer tick.Stop()
	lines := w.child.lines
	for {
		select {
		case <-ctx.Done():
			return w.stop()
		case m, open := <-lines:
			if !open {
				lines = nil
				continue
			}
			w.handle(m)
		case <-w.child.gone:
			for m := range w.child.lines { // its last messages
				w.handle(m)
			}
			return w.exitResult(ctx)
		case <-tick.C:
			if why := w.overdue(); why != "" {
				w.child.kill()
				<-w.child.gone
				return runResult{failed: why, ready: w.ready, steady: w.steady(), late: !w.ready}
			}
		}
	}
}

// handle processes one message from the program.
func (w *watch) handle(m message) {
	switch m.word {
	case wordStarting:
		if !w.ready {
			w.silent = 0
			w.notifyStarting(m.text)
		}
	case wordReady:
		if !w.ready {
			w.ready, w.silent, w.age = true, 0, 0
			w.Log.Info("ready", "version", w.program.Label)
			w.Notify.send(sdStatus("running "+w.program.Label), sdWatchdog)
			w.notifyReady()
		}
	case wordAlive:
		if w.ready {
			w.silent = 0
			if w.failing != "" {
				w.failing = ""
				w.Log.Info("healthy again", "version", w.program.Label)
				w.Notify.send(sdStatus("running " + w.program.Label))
			}
			w.Notify.send(sdWatchdog)
		}
	case wordFailing:
		if w.failing != m.text {
			w.failing = m.text
			w.Log.Warn("probe failed", "version", w.program.Label, "probe", m.text)
			w.Notify.send(sdStatus("failing: " + m.text))
		}
	case wordConfirmed:
		w.confirm()
	case wordRestart:
		w.Log.Info("restart requested", "version", w.program.Label, "why", m.text)
	}
}

// notifyStarting reports start progress to the service manager and extends its timeouts: the
// start timeout before READY, the watchdog afterward.
func (w *watch) notifyStarting(text string) {
	status := statusStarting + w.program.Label
	if text != "" {
		status += ": " + text
	}
	w.Notify.send(sdStatus(status), sdWatchdog, sdExtend(w.Limits.Start+30*time.Second))
}

func (w *watch) confirm() {
	if !w.program.Trial || !w.ready || w.confirmed {
		return
	}
	if err := w.Source.Confirmed(w.program); err != nil {
		// The program keeps running, and its next start is a trial again.
		w.Log.Error("cannot record confirmation", "version", w.program.Label, "err", err)
		return
	}
	w.confirmed = true
	w.Log.Info("confirmed", "version", w.program.Label)
}

// overdue counts a tick and describes the timeout that has expired, or returns "".
func (w *watch) overdue() string {
	w.silent++
	w.age++
	l, tick := w.Limits, w.Limits.tick()
	after := func(n int, d time.Duration) bool { return time.Duration(n)*tick >= d }
	if !w.ready && w.silent%10 == 0 {
		w.Notify.send(sdWatchdog)
	}
	limit := w.startLimit(w.program)
	switch {
	case !w.ready && after(w.silent, limit):
		return fmt.Sprintf("no sign of progress for %s before it was ready", limit)
	case w.ready && after(w.silent, l.Alive) && w.failing != "":
		return oneLine(fmt.Sprintf("not healthy for %s: %s", l.Alive, w.failing))
	case w.ready && after(w.silent, l.Alive):
		return fmt.Sprintf("no sign of life for %s", l.Alive)
	case w.ready && w.program.Trial && !w.confirmed && after(w.age, l.Trial):
		return fmt.Sprintf("not confirmed within %s", l.Trial)
	}
	return ""
}

func (w *watch) steady() bool {
	return w.ready && time.Duration(w.age)*w.Limits.tick() >= w.Limits.Steady
}

// exitResult classifies the exit of a program that the launcher did not kill.
func (w *watch) exitResult(ctx context.Context) runResult {
	e := runResult{ready: w.ready, steady: w.steady(), asked: ctx.Err() != nil}
	switch code := w.child.code(); {
	case code == ExitAgain:
		e.again = true
	case code == 0:
		e.failed = "ended without being asked"
	case w.failing != "":
		e.failed = oneLine(fmt.Sprintf("%s, failing: %s", w.child.how(), w.failing))
	default:
		e.failed = w.child.how()
	}
	return e
}

// stop asks the program to exit and kills it after the stop timeout.
func (w *watch) stop() runResult {
	w.Notify.send(sdStopping, sdStatus("stopping"))
	w.child.askToStop()
	tick := time.NewTicker(w.Limits.tick())
	defer tick.Stop()
	lines := w.child.lines
	for ticks := 0; ; {
		select {
		case <-w.child.gone:
			return runResult{asked: true}
		case _, open := <-lines: // keep draining, so that its writes do not block
			if !open {
				lines = nil
			}
		case <-tick.C:
			if ticks++; time.Duration(ticks)*w.Limits.tick() >= w.Limits.Stop {
				w.Log.Warn("not stopped in time, killed", "version", w.program.Label, "limit", w.Limits.Stop)
				w.child.kill()
				<-w.child.gone
				return runResult{asked: true}
			}
		}
	}
}

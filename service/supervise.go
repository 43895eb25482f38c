package service

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"os"
	"time"
)

// Program describes the binary that the launcher starts.
type Program struct {
	Path  string   // absolute
	Env   []string // added to the launcher's environment, overriding it
	Trial bool     // not yet confirmed; a failure may cause a rollback
	Label string   // version, for logs and the service manager
}

// Source selects the program that the launcher starts and records the result. All calls come
// from one goroutine.
type Source interface {
	// Next returns the program to start. If it counts a trial start, the count is durable
	// before it returns.
	Next(ctx context.Context) (Program, error)
	// Confirmed records that the program has passed its trial.
	Confirmed(Program) error
	// Failed records a failure with a one-line reason. Only the failure of a program on trial
	// may cause a rollback.
	Failed(Program, string) error
}

// SuperviseOptions configures [Supervise]. Source and Args are required.
type SuperviseOptions struct {
	Source Source
	Args   []string     // arguments of the program
	Log    *slog.Logger // nil: discarded
	Stderr io.Writer    // the program's standard error; nil: the launcher's
	Notify Notify       // the service manager; nil: none
	Limits Limits       // zero: the defaults of protocol 1
}

// Supervise keeps the source's program running until ctx is done. It never gives up, because
// stations run unattended. It returns nil once ctx is done and the program has exited, and an
// error only for invalid options.
//
// It sends READY to the service manager when the program is ready or has failed for the first
// time, so that no start job hangs. It pings the watchdog when the program reports that it is
// alive, while the program is starting, and between starts. The watchdog therefore fires only
// if the launcher hangs; the launcher itself kills a hung program.
//
// If a confirmed program exceeds the start timeout, the timeout doubles for its next start, so
// that a station on a failing disk starts late rather than being killed every minute.
func Supervise(ctx context.Context, o SuperviseOptions) error {
	if o.Source == nil || len(o.Args) == 0 {
		return errors.New("supervise: a source and the program's arguments are needed")
	}
	if o.Log == nil {
		o.Log = slog.New(slog.DiscardHandler)
	}
	if o.Stderr == nil {
		o.Stderr = os.Stderr
	}
	o.Limits = o.Limits.withDefaults()
	begin := func(p Program) (*child, error) { return startChild(p, o.Args, o.Stderr) }
	(&supervisor{SuperviseOptions: o, begin: begin}).run(ctx)
	return nil
}

// run starts and supervises programs until ctx is done.
func (s *supervisor) run(ctx context.Context) {
	for ctx.Err() == nil {
		s.once(ctx)
	}
	s.Log.Info("launcher stopped")
}

// maxLate limits how often the start timeout doubles: from 60 s to 16 minutes.
const maxLate = 4

// startLimit returns how long p may be silent before it is ready.
func (s *supervisor) startLimit(p Program) time.Duration {
	if p.Trial {
		return s.Limits.Start
	}
	return s.Limits.Start << s.late
}

type supervisor struct {
	SuperviseOptions
	begin func(Program) (*child, error)
	ready bool          // READY has been sent
	pause time.Duration // last backoff delay; 0: none since the program was steady
	late  int           // consecutive start timeouts
}

// runResult is the outcome of one run of a program.
type runResult struct {
	asked  bool   // ctx was done
	again  bool   // it requested a restart
	failed string // why, in one line
	ready  bool   // it was ready
	steady bool   // it ran long enough to reset the backoff
	late   bool   // it was not ready in time
}

// once selects and runs one program, records the outcome and waits before the next start.
func (s *supervisor) once(ctx context.Context) {
	p, err := s.Source.Next(ctx)
	if err != nil {
		s.Log.Error("no program to start", "err", err)
		s.notifyFailure("no program to start: " + err.Error())
		s.wait(ctx)
		return
	}
	s.Log.Info("starting", "program", p.Path, "version", p.Label, "trial", p.Trial)
	e := s.runChild(ctx, p)
	if e.steady {
		s.pause = 0
	}
	if e.late {
		s.late = min(s.late+1, maxLate)
	} else if e.ready {
		s.late = 0
	}
	switch {
	case e.asked:
		s.Log.Info("program stopped", "version", p.Label)
	case e.again:
		s.Log.Info("restarting program at its request", "version", p.Label)
		if e.ready {
			s.sleep(ctx, s.Limits.Backoff/4)
		} else { // avoid a tight loop if it always requests a restart
			s.wait(ctx)
		}
	default:
		s.Log.Error("program failed", "version", p.Label, "trial", p.Trial, "reason", e.failed)
		s.notifyFailure(fmt.Sprintf("%s: %s", p.Label, e.failed))
		err := s.Source.Failed(p, e.failed)
		if err != nil {
			s.Log.Error("cannot record failure", "err", err)
		}
		if !p.Trial || err != nil {
			s.wait(ctx)
		} else { // retry soon, but give a virus scanner time to release a new file
			s.sleep(ctx, s.Limits.Backoff)
		}
	}
}

// Prefixes of the status text, which Manager.Status parses.
const (
	statusDown     = "not running: "
	statusStarting = "starting "
)

// notifyFailure reports a failure to the service manager and completes its start job.
func (s *supervisor) notifyFailure(text string) {
	s.Notify.send(sdStatus(statusDown + text))
	s.notifyReady()
}

func (s *supervisor) notifyReady() {
	if !s.ready {
		s.ready = true
		s.Notify.send(sdReady)
	}
}

// wait waits before the next start, with exponential backoff.
func (s *supervisor) wait(ctx context.Context) {
	s.pause = s.Limits.next(s.pause)
	s.Log.Info("waiting before the next start", "pause", s.pause)
	s.sleep(ctx, s.pause)
}

// sleep waits for pause while pinging the watchdog.
func (s *supervisor) sleep(ctx context.Context, pause time.Duration) {
	tick := time.NewTicker(s.Limits.tick())
	defer tick.Stop()
	for left := pause; left > 0; left -= s.Limits.tick() {
		s.Notify.send(sdWatchdog)
		select {
		case <-ctx.Done():
			return
		case <-tick.C:
		}
	}
}

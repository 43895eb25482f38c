package update

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strconv"
	"time"

	"tramxa/appliance/lib/i18n"
)

// EnvLevel is the environment variable in which the launcher passes the data level to write; see
// [WritableLevel]. [Step] starts only versions that can read that level.
const EnvLevel = "TRAMXA_LEVEL"

// lateAfter is the run time after which a single failure ends a trial; an earlier failure is
// retried once. A bad version must be rolled back within three minutes. In the worst case it
// fails just before lateAfter and then reports ready at the last moment and hangs: 70 s, the
// launcher's timeouts of 60 s and 45 s, and two pauses of 2 s.
// TestBadVersionRollsBackInThreeMinutes in package service checks the sum.
const lateAfter = 70 * time.Second

// Program describes the binary that the launcher should start. Its fields match those of
// service.Program.
type Program struct {
	Path  string
	Env   []string
	Trial bool
	Label string
}

// ErrStuck means that no installed binary is both intact and able to read the data.
var ErrStuck = errors.New("no program to start")

// Next selects the binary to start. It durably counts the start of an unconfirmed version
// before it returns. If that write fails, it selects the confirmed version.
func (s *Store) Next(ctx context.Context) (Program, error) {
	unlock, err := s.locks.lock()
	if err != nil {
		return Program{}, err
	}
	defer unlock()
	st, err := s.load()
	if err != nil {
		return Program{}, err
	}
	if !s.o.Self.SHA256.IsZero() {
		st, _ = Step(st, s.o.Now(), LauncherSeen{s.factory(), s.o.Self.Path})
	}
	var broken []Slot
	var why []error
	for ctx.Err() == nil {
		next, run, stuck := s.try(st, broken)
		if stuck != nil {
			_ = s.save(next) // best effort; the stuck error matters more
			return Program{}, errors.Join(append([]error{stuck}, why...)...)
		}
		if run.Slot == "" {
			broken = append(broken, slotOnTrial(st))
			continue
		}
		p := *next.In(run.Slot)
		if err := s.ensure(next, run.Slot, p); err != nil {
			s.o.Log.Error("program cannot be started", "slot", run.Slot, "version", p.Version, "err", err)
			broken, why = append(broken, run.Slot), append(why, err)
			continue
		}
		if err := s.save(next); err != nil {
			s.o.Log.Error("cannot save slot state", "err", err)
			if run.Trial && run.Slot != next.Current {
				broken = append(broken, run.Slot)
				continue
			}
		}
		s.start = time.Now()
		return Program{
			Path: s.program(next, run.Slot), Env: []string{EnvLevel + "=" + strconv.Itoa(run.Level)},
			Trial: run.Trial, Label: p.Version,
		}, nil
	}
	return Program{}, ctx.Err()
}

func slotOnTrial(st State) Slot {
	if st.Trial == nil {
		return ""
	}
	return st.Trial.Slot
}

// try applies a Start event and performs its effects. An empty Run.Slot means that the trial
// cannot start.
func (s *Store) try(st State, broken []Slot) (State, Run, error) {
	next, effects := Step(st, s.o.Now(), Start{Broken: slices.Clone(broken)})
	for _, e := range effects {
		switch e := e.(type) {
		case RestoreSnapshot:
			if err := s.restoreSnapshot(e.Sequence); err != nil {
				s.o.Log.Error("cannot restore small files", "err", err)
			}
			next, _ = Step(next, s.o.Now(), SnapshotRestored{})
		case Snapshot:
			if err := s.snapshot(e.Sequence); err != nil {
				s.o.Log.Error("cannot snapshot small files; skipping the trial", "err", err)
				if slotOnTrial(next) != next.Current {
					return next, Run{}, nil
				}
			}
		case Stuck:
			return next, Run{}, fmt.Errorf("%w: %s", ErrStuck, e.Text.En)
		case Run:
			return next, e, nil
		}
	}
	return next, Run{}, ErrStuck
}

// Confirmed records that the binary p passed its trial. It does not confirm a different version that
// has since been installed in the same slot and not yet started.
func (s *Store) Confirmed(p Program) error {
	return s.change(func(st State) (State, error) {
		if slot := s.slotOf(st, p); slot != "" && slot == slotOnTrial(st) && st.Trial.Tries > 0 {
			st, _ = Step(st, s.o.Now(), Confirmed{SHA256: st.In(slot).SHA256})
		}
		return st, nil
	})
}

// Failed records that a start of the binary p failed. It has an effect only if p is on trial.
func (s *Store) Failed(p Program, reason string) error {
	late := time.Since(s.start) >= lateAfter
	return s.change(func(st State) (State, error) {
		if slot := s.slotOf(st, p); p.Trial && slot != "" && slot == slotOnTrial(st) {
			st, _ = Step(st, s.o.Now(), Failed{SHA256: st.In(slot).SHA256, Late: late, Reason: i18n.Sprintf(
				"Phiên bản %s không chạy được: %s.", "version %s did not work: %s", p.Label, reason)})
		}
		return st, nil
	})
}

func (s *Store) slotOf(st State, p Program) Slot {
	for _, slot := range []Slot{SlotA, SlotB, Factory} {
		if filepath.Clean(p.Path) == filepath.Clean(s.program(st, slot)) {
			return slot
		}
	}
	return ""
}

// ConfirmNow confirms the version on trial at an operator's request.
func (s *Store) ConfirmNow() error {
	return s.change(func(st State) (State, error) {
		if st.Trial == nil {
			return st, refuse(ReasonNothing, i18n.Sprintf("Không có phiên bản nào đang được thử.", "no version is on trial; there is nothing to confirm"))
		}
		if st.Trial.Tries == 0 {
			return st, refuse(ReasonTrying, i18n.Sprintf(
				"Phiên bản mới chưa được khởi động lần nào. Hãy khởi động lại dịch vụ trước.",
				"the new version has not been started yet; restart the service first"))
		}
		st, _ = Step(st, s.o.Now(), Confirmed{SHA256: st.In(st.Trial.Slot).SHA256})
		return st, nil
	})
}

// Rollback selects the previous version for the next start of the service, or abandons the
// trial if there is one. The error is a *Refusal if there is no previous version or it cannot
// read the data.
func (s *Store) Rollback() error { return s.do(Rollback{}) }

// SetWaiting records whether the version on trial waits for a login; see Waiting.
func (s *Store) SetWaiting(waits bool) error { return s.do(Waiting{Over: !waits}) }

// Reports returns the update events that the hub has not acknowledged, oldest first.
func (s *Store) Reports() ([]Report, error) {
	st, err := s.State()
	return st.Reports, err
}

// AckReports drops the queued update events up to number, which the hub has received.
func (s *Store) AckReports(number uint64) error { return s.do(ReportsAcked{number}) }

// ReportRefusal queues a report for the hub that this machine refused the offered release r.
func (s *Store) ReportRefusal(r Release, no *Refusal) error {
	return s.do(Refused{Sequence: r.Sequence, Version: r.Version, Reason: no.Text})
}

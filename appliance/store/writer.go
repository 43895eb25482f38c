package store

import (
	"context"
	"errors"
	"runtime"

	"tramxa/appliance/journal"
)

// write is the writer goroutine. Each round serves the commands that queued during the previous
// one, without waiting for more.
func (s *Store) write() {
	defer close(s.ended)
	for {
		select {
		case r := <-s.requests:
			s.repairIfReported()
			s.serve(s.queued(r))
		case fn := <-s.calls:
			s.repairIfReported()
			fn()
		case report := <-s.damaged:
			s.handleDamage(report)
		case <-s.lifetime.Done():
			return // s.ended wakes the waiting callers
		}
	}
}

// repairIfReported handles a pending damage report, so that no command runs on a view that is
// known to be damaged.
func (s *Store) repairIfReported() {
	select {
	case report := <-s.damaged:
		s.handleDamage(report)
	default:
	}
}

func (s *Store) handleDamage(report viewDamage) {
	if report.view == s.view { // not replaced since the report
		_ = s.repairView(report.why) // a failure appears in Status and fails the next command
	}
}

// queued returns the command first and those waiting behind it in the queue, except canceled ones.
func (s *Store) queued(first *request) []*request {
	reqs := make([]*request, 0, journal.MaxGroup)
	take := func(r *request) {
		if r != nil && r.taken.CompareAndSwap(false, true) {
			reqs = append(reqs, r)
		}
	}
	take(first)
	runtime.Gosched() // let callers that were just acknowledged queue their next command
	for len(reqs) < journal.MaxGroup {
		select {
		case r := <-s.requests:
			take(r)
		default:
			return reqs
		}
	}
	return reqs
}

// runInWriter runs fn in the writer goroutine, between two groups.
func (s *Store) runInWriter(ctx context.Context, fn func() error) error {
	done := make(chan error, 1)
	select {
	case s.calls <- func() { done <- fn() }:
		return <-done
	case <-ctx.Done():
		return ctx.Err()
	case <-s.lifetime.Done():
		return ErrClosed
	}
}

// CheckHealth returns nil if the writer is responsive and has not failed. It writes nothing and
// ignores a full disk. If the writer hangs after accepting the call, CheckHealth blocks
// regardless of ctx.
func (s *Store) CheckHealth(ctx context.Context) error { return s.runInWriter(ctx, s.failure) }

func (s *Store) checkWritable() error {
	if err := s.failure(); err != nil {
		return err
	}
	return s.space.Check()
}

// fail disables writes until restart.
func (s *Store) fail(err error) {
	s.statusMu.Lock()
	if s.failed == nil {
		s.failed = err
	}
	s.statusMu.Unlock()
	s.log.Error("store: writes are disabled until restart", "cause", err)
	s.notify()
}

func (s *Store) failure() error {
	s.statusMu.Lock()
	defer s.statusMu.Unlock()
	return s.failed
}

func (s *Store) committed(last journal.Seq, records int, rows uint64) {
	s.statusMu.Lock()
	s.stats.groups++
	s.stats.applied = max(s.stats.applied, last)
	s.stats.records += uint64(records)
	s.stats.size = rows
	s.statusMu.Unlock()
	s.requestCheckpoint()
	s.notify()
}

// requestCheckpoint starts a checkpoint in the background if one is due.
func (s *Store) requestCheckpoint() {
	if s.imports.Load() == 0 && s.checkpointDue() {
		select {
		case s.due <- struct{}{}:
		default:
		}
	}
}

func (s *Store) checkpointDue() bool {
	s.statusMu.Lock()
	defer s.statusMu.Unlock()
	return uint64(s.stats.applied-s.stats.checkpoint) > s.checkpointAfter(s.stats.size)
}

func (s *Store) checkpointLoop() {
	defer s.checkpointer.Done()
	for {
		select {
		case <-s.due:
			if !s.checkpointDue() { // requested while the previous one was being written
				continue
			}
			if err := s.Checkpoint(s.lifetime); err != nil && !errors.Is(err, context.Canceled) {
				s.log.Warn("store: checkpoint failed, the next start replays more", "cause", err)
			}
		case <-s.lifetime.Done():
			return
		}
	}
}

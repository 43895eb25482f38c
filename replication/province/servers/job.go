package servers

import (
	"context"
	"errors"
	"time"

	"tramxa/appliance/lib/ctxtime"
	"tramxa/appliance/lib/runner"
	"tramxa/replication/hub"
)

// ErrInProgress means that another membership change has not finished.
var ErrInProgress = errors.New("another membership change is in progress")

// MembershipJob is the latest membership change started on this node.
type MembershipJob struct {
	hub.Change
	Began time.Time // zero if there was none
	Ended time.Time // zero while running
	Err   error     // see hub.ChangeFailureOf
}

// Running reports whether the change is in progress.
func (j MembershipJob) Running() bool { return !j.Began.IsZero() && j.Ended.IsZero() }

type changeRequest struct {
	hub.Change
	done chan struct{}
}

// LastMembershipJob returns the latest membership change.
func (w *Watcher) LastMembershipJob() MembershipJob {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.job
}

// StartChange starts a membership change in the background; Run must be running. The returned channel
// is closed when it ends, and LastMembershipJob then has the result. It returns ErrInProgress if a
// change is already running.
func (w *Watcher) StartChange(c hub.Change) (<-chan struct{}, error) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.job.Running() {
		return nil, ErrInProgress
	}
	w.job = MembershipJob{Change: c, Began: time.Now()}
	o := changeRequest{c, make(chan struct{})}
	w.orders <- o // never blocks: only one job runs at a time
	return o.done, nil
}

func (w *Watcher) runChange(ctx context.Context, o changeRequest) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	runner.Go(func() {
		w.untilLost(ctx, o.Add.ID)
		cancel()
	})
	err := runner.Do(func() error { return w.hub.ChangeMembers(ctx, o.Change) })
	w.mu.Lock()
	defer w.mu.Unlock()
	w.job.Ended, w.job.Err = time.Now(), err
	close(o.done)
}

// untilLost returns once the node being added has been down for a minute. The caller then cancels the
// membership change, so that the operator can remove the node.
func (w *Watcher) untilLost(ctx context.Context, id string) {
	for ctxtime.Sleep(ctx, pollInterval) {
		for _, s := range w.LastPoll() {
			if s.ID == id && s.State == Down && time.Since(s.Since) > time.Minute {
				return
			}
		}
	}
}

package servers

import (
	"context"
	"errors"
	"time"

	"tramxa/replication/hub"
)

// ErrUnderWay means that another change has not ended yet.
var ErrUnderWay = errors.New("another change of the members is under way")

// Job is the newest change that was begun on this node.
type Job struct {
	hub.Change
	Began time.Time // zero: there was none
	Ended time.Time // zero: it goes on
	Err   error     // see hub.WhyOf
}

// Running reports whether the change goes on.
func (j Job) Running() bool { return !j.Began.IsZero() && j.Ended.IsZero() }

type order struct {
	hub.Change
	done chan struct{}
}

// Job returns the newest change.
func (w *Watch) Job() Job {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.job
}

// Begin hands a change to Run, so that it goes on when the browser is closed. The channel
// is closed at its end; Job then tells the outcome. ErrUnderWay.
func (w *Watch) Begin(c hub.Change) (<-chan struct{}, error) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.job.Running() {
		return nil, ErrUnderWay
	}
	w.job = Job{Change: c, Began: time.Now()}
	o := order{c, make(chan struct{})}
	w.orders <- o // has room for the one job
	return o.done, nil
}

func (w *Watch) carryOut(ctx context.Context, o order) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	go func() {
		w.untilLost(ctx, o.Add.ID)
		cancel()
	}()
	err := w.hub.ChangeMembers(ctx, o.Change)
	w.mu.Lock()
	defer w.mu.Unlock()
	w.job.Ended, w.job.Err = time.Now(), err
	close(o.done)
}

// untilLost returns when a new node has been down for a minute: waiting for it any longer
// would keep the operator from taking it out again.
func (w *Watch) untilLost(ctx context.Context, id string) {
	for {
		select {
		case <-ctx.Done():
			return
		case <-time.After(every):
		}
		for _, s := range w.Last() {
			if s.ID == id && s.State == Down && time.Since(s.Since) > time.Minute {
				return
			}
		}
	}
}

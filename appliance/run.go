package appliance

import (
	"context"
	"errors"
	"time"

	"tramxa/appliance/store"
)

const watchEvery = time.Minute

// Run monitors disk space and the clock until ctx is done, and returns ctx's error.
func (s *Station) Run(ctx context.Context) error {
	watch := time.NewTicker(watchEvery)
	defer watch.Stop()
	full, doubt := false, s.clock.Status().Doubt
	for {
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-watch.C:
			full, doubt = s.watchDisk(full), s.watchClock(doubt)
		}
	}
}

// watchDisk logs once when writing stops for lack of disk space, and once when it resumes.
func (s *Station) watchDisk(was bool) (full bool) {
	st := s.store.Status()
	switch {
	case st.Full && !was:
		s.log.Error("appliance: disk is nearly full, writes are suspended", "free", st.Free, "reserve", st.Reserve)
	case !st.Full && was:
		s.log.Info("appliance: disk space is available again", "free", st.Free)
	}
	return st.Full
}

// OnNight makes VerifyDerived call check after the view has been verified. It must be called before the first run.
func (s *Station) OnNight(check func(context.Context) error) { s.nightly = check }

// VerifyFiles verifies what a backup copies: the journal, the newest checkpoint and the inventory's items.
// It replaces a damaged checkpoint.
func (s *Station) VerifyFiles(ctx context.Context) error {
	r, err := s.store.VerifyFiles(ctx)
	if len(r.Bad) > 0 {
		err = errors.Join(err, s.store.RepairCheckpoints(ctx))
	}
	return err
}

// VerifyDerived verifies the checkpoints, the view's checksum and what is computed from the view. It also writes a checkpoint.
func (s *Station) VerifyDerived(ctx context.Context) error {
	if _, _, err := s.store.State(ctx); err != nil {
		return err
	}
	if err := errors.Join(s.store.RepairCheckpoints(ctx), s.store.Checkpoint(ctx)); err != nil || s.nightly == nil {
		return err
	}
	return s.nightly(ctx)
}

// Refold rebuilds the register from the whole journal, and replaces the view if it differs. It calls
// yield between steps of the work.
func (s *Station) Refold(ctx context.Context, yield func()) error {
	begin := time.Now()
	r, err := s.store.VerifyFold(ctx, func(store.Progress) { yield() })
	if err := errors.Join(err, s.store.Checkpoint(ctx)); err != nil { // replacing the view removes the checkpoints
		return err
	}
	s.log.Info("appliance: the view matches the journal", "sequence", uint64(r.Seq), "rows", r.Rows, "took", time.Since(begin).Round(time.Millisecond))
	return nil
}

package appliance

import (
	"context"
	"errors"
	"time"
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

// Derived is data that is computed from the register. Its checks repair the differences that they find.
type Derived interface {
	Verify(context.Context) error                 // computes all of it again
	SpotCheck(ctx context.Context, day int) error // computes the part that package spotcheck chooses
}

// AddDerived makes VerifyDerived and Refold check d. It must be called before their first run.
func (s *Station) AddDerived(d ...Derived) { s.derived = append(s.derived, d...) }

// VerifyFiles verifies the journal, the checkpoints and the inventory's items. It replaces a damaged checkpoint.
func (s *Station) VerifyFiles(ctx context.Context) error {
	r, err := s.store.VerifyFiles(ctx)
	if len(r.Bad) > 0 {
		err = errors.Join(err, s.store.RepairCheckpoints(ctx))
	}
	return err
}

// VerifyDerived verifies the view's checksum, and spot-checks the derived data.
func (s *Station) VerifyDerived(ctx context.Context) (err error) {
	if err := s.store.VerifyView(ctx); err != nil {
		return err
	}
	now, _ := s.Clock().Time()
	for _, d := range s.derived {
		err = errors.Join(err, d.SpotCheck(ctx, now.YearDay()))
	}
	return err
}

// Refold rebuilds the register from the whole journal, and the derived data from the register. It replaces
// whatever differs, and writes a checkpoint.
func (s *Station) Refold(ctx context.Context) error {
	err := errors.Join(s.store.RepairCheckpoints(ctx), s.verifyFold(ctx))
	for _, d := range s.derived { // also if the disk has no space for a second view
		err = errors.Join(err, d.Verify(ctx))
	}
	return err
}

func (s *Station) verifyFold(ctx context.Context) error {
	begin := time.Now()
	r, err := s.store.VerifyFold(ctx)
	if err := errors.Join(err, s.store.Checkpoint(ctx)); err != nil { // replacing the view removes the checkpoints
		return err
	}
	s.log.Info("appliance: the view matches the journal", "sequence", uint64(r.Seq), "rows", r.Rows, "took", time.Since(begin).Round(time.Millisecond))
	return nil
}

package appliance

import (
	"context"
	"errors"
	"time"

	"tramxa/appliance/journal"
	"tramxa/appliance/lib/i18n"
	"tramxa/appliance/lib/schedule"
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

// OnNight makes RunNightly call check after the view has been verified. It must be called before the first run.
func (s *Station) OnNight(check func(context.Context) error) { s.nightly = check }

// NightlyJob returns the job that calls RunNightly.
func (s *Station) NightlyJob() schedule.Job {
	return schedule.Job{Name: "check", Title: i18n.Text{Vi: "Kiểm tra sổ hằng đêm", En: "Nightly check of the book"}, At: 2 * time.Hour, Run: s.RunNightly}
}

// RunNightly verifies that the journal, checkpoints and view are intact and consistent, and
// then writes a checkpoint, which also replaces a damaged one.
func (s *Station) RunNightly(ctx context.Context) error {
	begin := time.Now()
	r, err := s.store.Verify(ctx, nil)
	if len(r.Bad) > 0 {
		err = errors.Join(err, s.store.RepairCheckpoints(ctx))
	}
	if err := errors.Join(err, s.store.Checkpoint(ctx)); err != nil {
		return err
	}
	s.log.Info("appliance: journal, checkpoints and view are intact", "sequence", uint64(r.Seq), "rows", r.Rows,
		"records", r.Lanes[journal.LaneRegister].Records, "took", time.Since(begin).Round(time.Millisecond))
	if s.nightly != nil {
		return s.nightly(ctx)
	}
	return nil
}

package backups

import (
	"context"
	"errors"
	"path/filepath"
	"time"

	"tramxa/appliance/clock"
	"tramxa/appliance/lib/ctxtime"
)

const (
	lookEvery  = 5 * time.Minute
	everyDay   = 20 * time.Hour // a new backup is due at this age
	retryAfter = 3 * time.Hour  // after a failed run
	nightFrom  = 3              // hour of the day; the station verifies itself at 02:00
	nightTo    = 5
)

// Run makes a backup each night, or during the day if the PC is off at night, and copies the
// newest backup to USB drives that are plugged in later. It runs until ctx is done and returns
// ctx's error.
func (n *Scheduler) Run(ctx context.Context) error {
	if !ctxtime.Sleep(ctx, n.o.StartDelay) {
		return ctx.Err()
	}
	var s schedule
	for {
		now, trusted := n.o.Now()
		tick := time.Now()
		if s.due(tick, now, trusted, n.Status()) {
			s.tried = tick
			st, _ := n.RunOnce(ctx) // errors are logged and recorded in the status
			s.good = st.lastRunVerified()
			s.seen = dirsOf(n.o.Targets())
		} else if err := n.copyToNewTargets(ctx, &s); err != nil && ctx.Err() == nil {
			n.o.Log.Error("backups: cannot copy the backup to a newly connected drive", "cause", err)
		}
		if !ctxtime.Sleep(ctx, lookEvery) {
			return ctx.Err()
		}
	}
}

// schedule records this process's backup attempts, by the monotonic clock.
type schedule struct {
	tried time.Time // zero: not yet
	good  bool
	seen  map[string]bool // targets present at the last check
}

// due reports whether to make a backup now. It goes by the time since this process last tried or,
// before the first try, by the age of the newest backup.
func (s *schedule) due(tick, now time.Time, trusted bool, st Status) bool {
	night := now.In(clock.Country).Hour() >= nightFrom && now.In(clock.Country).Hour() < nightTo
	if !s.tried.IsZero() {
		since := tick.Sub(s.tried)
		if !s.good {
			return since >= retryAfter
		}
		return since >= everyDay || night && since >= everyDay/2
	}
	best, ok := st.MostCompleteTarget()
	age, sane := best.Age(now)
	if !ok || !sane || !trusted {
		return true
	}
	return age >= everyDay || night && age >= everyDay/2
}

func dirsOf(list []Target) map[string]bool {
	m := map[string]bool{}
	for _, t := range list {
		m[t.Dir] = true
	}
	return m
}

// copyToNewTargets copies the newest verified backup to targets that have appeared since the
// last check.
func (n *Scheduler) copyToNewTargets(ctx context.Context, s *schedule) error {
	targets := n.o.Targets()
	before := s.seen
	if s.seen = dirsOf(targets); before == nil {
		before = map[string]bool{}
	}
	var fresh []Target
	for _, t := range targets {
		if !before[t.Dir] && t.Kind != Local {
			fresh = append(fresh, t)
		}
	}
	if len(fresh) == 0 {
		return nil
	}
	return n.CopyNewest(ctx, fresh)
}

// CopyNewest copies the newest verified backup to targets, such as a USB drive that was just
// plugged in, without making a new backup. It skips targets that already have it.
func (n *Scheduler) CopyNewest(ctx context.Context, targets []Target) error {
	n.turn.Lock()
	defer n.turn.Unlock()
	n.setRunning(true)
	defer n.setRunning(false)
	c, err := n.newest()
	if err != nil || c == nil {
		return err
	}
	now, _ := n.o.Now()
	r := run{n: n, now: now, first: c}
	for _, t := range targets {
		if n.has(t, *c) || ctx.Err() != nil {
			continue
		}
		r.visit(ctx, t)
	}
	if len(r.looked) == 0 {
		return ctx.Err()
	}
	for _, p := range n.Status().Places { // retain the other targets' status
		if p.There && !dirsOf(targets)[p.Dir] {
			r.looked = append(r.looked, p)
		}
	}
	return errors.Join(append(r.errs, ctx.Err(), n.save(now, r.looked))...)
}

// newest returns the newest backup in the target whose verified backup has the most records.
func (n *Scheduler) newest() (*Backup, error) {
	best, ok := n.Status().MostCompleteTarget()
	if !ok {
		return nil, nil
	}
	g := n.o.Station.Genesis()
	list, _, err := List(n.o.FS, filepath.Join(best.Dir, FolderName(g.Origin.Station, g.Key)))
	if err != nil || len(list) == 0 {
		return nil, err
	}
	return &list[len(list)-1], nil
}

// has reports whether the newest backup in target t was made at the same time as c.
func (n *Scheduler) has(t Target, c Backup) bool {
	g := n.o.Station.Genesis()
	list, _, err := List(n.o.FS, filepath.Join(t.Dir, FolderName(g.Origin.Station, g.Key)))
	if err != nil || len(list) == 0 {
		return false
	}
	return list[len(list)-1].Manifest.Made == c.Manifest.Made
}

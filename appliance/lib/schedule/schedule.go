// Package schedule runs the periodic jobs of a station, district, hub or nation, on a computer that
// may be off or asleep at the planned time, and whose clock may be wrong.
//
// A nightly job is due if it has not run since its time of day last came, or if its last run is dated
// in the future. Jobs run one at a time, and not in the first minutes after a start or a wake-up.
package schedule

import (
	"cmp"
	"context"
	"log/slog"
	"path/filepath"
	"slices"
	"time"

	"tramxa/appliance/lib/crcjson"
	"tramxa/appliance/lib/ctxtime"
	"tramxa/appliance/lib/vfs"
)

// FileName is the name of the file in which a Scheduler stores the last runs. If it is lost or
// damaged, every job runs once more.
const FileName = "schedule.json"

const (
	day  = 24 * time.Hour
	zone = 7 * time.Hour // Vietnam's offset from UTC; the computer's zone is often wrong

	settleTime = 5 * time.Minute // no job starts for this long after a start, a wake-up or a jump of the clock
	tick       = time.Minute     // between checks, and so between two jobs
	tolerance  = time.Hour       // a run that is dated less far in the future is attributed to a clock correction

	fileVersion = 1
	maxFile     = 64 << 10
)

// A Job is work that recurs every night, or at a shorter interval.
type Job struct {
	Name string        // is stored, so it must not change
	At   time.Duration // time of day in Vietnam

	// Every, if not zero, makes the job recur at this interval. Its runs are not stored, so it also
	// runs after each start.
	Every time.Duration
	Retry time.Duration // pause after a failure or a crash; 0: an hour
	Delay time.Duration // the job does not run for this long after the start

	Run func(context.Context) error
}

// A Scheduler runs the jobs of one process. Dir, Now and Log are required.
type Scheduler struct {
	Dir  string // holds FileName
	Now  func() (now time.Time, trusted bool)
	Log  *slog.Logger
	Jobs []Job       // if several are due, the first runs first
	Busy func() bool // no job starts while it returns true; may be nil

	FS    vfs.FS                                    // nil: vfs.OS
	Sleep func(context.Context, time.Duration) bool // nil: ctxtime.Sleep
}

// file is the format of FileName.
type file struct {
	Version int            `json:"version"`
	Runs    map[string]run `json:"runs"` // by job
}

// A run is the last attempt to run a job.
type run struct {
	Began time.Time `json:"began"`
	Done  bool      `json:"done"`
}

// state is what a running Scheduler knows about a job.
type state struct {
	Job
	last run
	ran  bool          // in this process
	idle time.Duration // running time since the last attempt or the start
}

// Missed reports whether a nightly job that is planned for the time of day at, and last ran at last, is due.
func Missed(at time.Duration, last, now time.Time) bool { return missed(at, day, last, now) }

func missed(at, period time.Duration, last, now time.Time) bool {
	planned := now.Add(zone - at).Truncate(period).Add(at - zone)
	return last.Before(planned) || last.Sub(now) > min(tolerance, period)
}

func (j *state) due(now time.Time, trusted bool) bool {
	period, age := cmp.Or(j.Every, day), now.Sub(j.last.Began)
	switch {
	case !j.ran && j.idle < j.Delay:
		return false
	case missed(j.At, period, j.last.Began, now), j.idle >= period: // the latter if the clock has stopped
		return true
	case !j.last.Done:
		return max(age, j.idle) >= cmp.Or(j.Retry, time.Hour)
	}
	// An untrusted clock does not count the time for which the computer was off. Assume that a
	// night has passed before this start if the last run was most of a working day ago.
	return !trusted && !j.ran && (age <= 0 || age >= period/4)
}

// Run runs the jobs until ctx is done, and returns ctx's error.
func (s *Scheduler) Run(ctx context.Context) error {
	sleep := s.Sleep
	if sleep == nil {
		sleep = ctxtime.Sleep
	}
	jobs := s.load()
	var before time.Time
	for wait := settleTime; sleep(ctx, wait); before, _ = s.now() {
		for _, j := range jobs {
			j.idle += wait
		}
		now, trusted := s.now()
		if wait == tick && now.Sub(before).Abs() > 3*tick {
			wait = settleTime
			continue
		}
		wait = tick
		i := slices.IndexFunc(jobs, func(j *state) bool { return j.due(now, trusted) })
		if i >= 0 && (s.Busy == nil || !s.Busy()) {
			s.run(ctx, jobs, jobs[i], now)
		}
	}
	return ctx.Err()
}

// now is s.Now without the monotonic reading, which hides sleep and jumps.
func (s *Scheduler) now() (time.Time, bool) {
	now, trusted := s.Now()
	return now.Round(0), trusted
}

// run stores the attempt first, so that a job that kills the process does not do so after every start.
func (s *Scheduler) run(ctx context.Context, jobs []*state, j *state, now time.Time) {
	record := func(r run) {
		if j.last = r; j.Every == 0 {
			s.save(jobs)
		}
	}
	previous := j.last
	j.ran, j.idle = true, 0
	record(run{Began: now.UTC()})
	switch err := j.Run(ctx); {
	case ctx.Err() != nil: // the job stays due
		record(previous)
	case err != nil:
		s.Log.Warn("a scheduled job failed and will be repeated", "job", j.Name, "error", err)
	default:
		record(run{Began: now.UTC(), Done: true})
	}
}

func (s *Scheduler) load() (jobs []*state) {
	var f file
	b, err := vfs.ReadFile(cmp.Or(s.FS, vfs.OS), filepath.Join(s.Dir, FileName), maxFile)
	if err != nil || crcjson.Decode(b, &f) != nil || f.Version != fileVersion {
		f.Runs = nil
	}
	for _, j := range s.Jobs {
		jobs = append(jobs, &state{Job: j, last: f.Runs[j.Name]})
	}
	return jobs
}

func (s *Scheduler) save(jobs []*state) {
	f := file{Version: fileVersion, Runs: make(map[string]run)}
	for _, j := range jobs {
		if j.Every == 0 && !j.last.Began.IsZero() {
			f.Runs[j.Name] = j.last
		}
	}
	b, err := crcjson.Encode(f)
	if err == nil {
		err = vfs.WriteFileAtomic(cmp.Or(s.FS, vfs.OS), filepath.Join(s.Dir, FileName), b, 0o600)
	}
	if err != nil {
		s.Log.Warn("cannot store the last runs; jobs may be repeated after a restart", "error", err)
	}
}

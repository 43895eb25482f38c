package size

import (
	"encoding/json"
	"os"
	"path/filepath"
	"time"

	"tramxa/appliance/lib/crcjson"
	"tramxa/appliance/lib/schedule"
	"tramxa/appliance/lib/vfs"
)

// Jobs of a station that releases up to 0.5.0 lack. Their job "check" does this work.
const (
	WeeklyJob  = "refold"
	RecountJob = "recount"
)

// A JobRun is the last run of a scheduled job.
type JobRun struct {
	Began time.Time `json:"began"`
	Done  bool      `json:"done"`
	Error string    `json:"error,omitempty"`
}

const markedError = "marked by fieldsim"

// Failed reports whether the job itself has returned an error. MarkNightlyDone's error stays while the job runs.
func (r JobRun) Failed() bool { return r.Error != "" && r.Error != markedError }

type scheduleFile struct {
	Version int               `json:"version"`
	Runs    map[string]JobRun `json:"runs"`
}

// MarkNightlyDone records in a stopped node's directory that its jobs ran at the given time. Overdue jobs
// would run five minutes after the start, during some other step. 'station check' repeats the failed jobs at once.
func MarkNightlyDone(dir string, at time.Time, failed ...string) error {
	done := JobRun{Began: at.UTC(), Done: true}
	runs := map[string]JobRun{"check": done, "backup": done, "machine": done, WeeklyJob: done, RecountJob: done}
	for _, name := range failed {
		runs[name] = JobRun{Began: at.UTC(), Error: markedError}
	}
	return WriteJobRuns(dir, runs)
}

// WriteJobRuns replaces the last runs of the stopped node in dir.
func WriteJobRuns(dir string, runs map[string]JobRun) error {
	return crcjson.WriteFile(vfs.OS, filepath.Join(dir, schedule.FileName), scheduleFile{1, runs}, 0o600)
}

// ReadJobRuns returns the last runs of the node in dir, by job.
func ReadJobRuns(dir string) (map[string]JobRun, error) {
	f, err := os.Open(filepath.Join(dir, schedule.FileName))
	if err != nil {
		return nil, err
	}
	defer f.Close()
	var stored scheduleFile
	err = json.NewDecoder(f).Decode(&stored) // the checksum follows
	return stored.Runs, err
}

package runner

import (
	"context"
	"errors"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	"tramxa/appliance/lib/check"
	"tramxa/appliance/lib/i18n"
)

// CheckPrefix and a job's name form the name of the job's check.
const CheckPrefix = "job."

// Failures holds the last error of each failing job. It stores nothing: a process whose loops do not run right
// after a start stores the checks itself, and restores them. The zero value is ready, and safe for concurrent use.
type Failures struct {
	mu   sync.Mutex
	jobs map[string]check.Check
}

// Note records the result of one run of a job. A canceled run changes nothing.
func (f *Failures) Note(name string, title i18n.Text, err error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.jobs == nil {
		f.jobs = map[string]check.Check{}
	}
	if err == nil {
		delete(f.jobs, name)
	} else if !errors.Is(err, context.Canceled) {
		c := check.Check{Name: CheckPrefix + name, Title: title, Detail: i18n.Sprintf("%.400s", "%.400s", err.Error()),
			Remedy: i18n.Text{Vi: "Máy sẽ tự làm lại. Nếu vẫn còn, báo kỹ thuật viên.", En: "The program tries again. If this remains, call the technician."}}
		f.jobs[name] = c.Failed(time.Now(), i18n.Text{Vi: "Lần chạy gần nhất bị lỗi.", En: "The last run failed."})
	}
}

// Restore replaces the failures with an earlier result of Checks.
func (f *Failures) Restore(list check.List) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.jobs = map[string]check.Check{}
	for _, c := range list {
		f.jobs[strings.TrimPrefix(c.Name, CheckPrefix)] = c
	}
}

// Checks returns a bad check for each job whose last run failed, ordered by name.
func (f *Failures) Checks() (list check.List) {
	f.mu.Lock()
	defer f.mu.Unlock()
	for _, name := range slices.Sorted(maps.Keys(f.jobs)) {
		list = append(list, f.jobs[name])
	}
	return list
}

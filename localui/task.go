package localui

import (
	"context"
	"sync"
	"time"

	"tramxa/appliance/lib/i18n"
	"tramxa/appliance/lib/runner"
)

// Task runs one long job in the background and tracks its progress for a page. The zero value
// is ready to use.
type Task struct {
	Mu      sync.Mutex
	running bool
	ended   bool
	began   time.Time
	stage   i18n.Text
	done    int64
	total   int64
	err     error
}

// TaskView is the progress of a Task, localized for a template.
type TaskView struct {
	Running, Ended bool
	Failed         string // for technicians; see DetailedErrorMessage
	Stage          string
	Percent        int // −1: not known
	Seconds        int // since it began
	Left           int // seconds likely left; −1: not known
}

// Start runs work in the background, independent of any request, and then calls after if it is
// not nil. It returns false if the task is already running. A panic in either function fails the task.
func (t *Task) Start(work func(ctx context.Context, progress Progress) error, after func(error)) bool {
	t.Mu.Lock()
	defer t.Mu.Unlock()
	if t.running {
		return false
	}
	t.running, t.ended, t.began, t.stage, t.done, t.total, t.err = true, false, time.Now(), i18n.Text{}, 0, 0, nil
	runner.Go(func() {
		err := runner.Do(func() error { return work(context.Background(), t.setProgress) })
		if after != nil {
			err = runner.Do(func() error { after(err); return err })
		}
		t.Mu.Lock()
		defer t.Mu.Unlock()
		t.running, t.ended, t.err = false, true, err
	})
	return true
}

func (t *Task) setProgress(stage i18n.Text, done, total int64) {
	t.Mu.Lock()
	defer t.Mu.Unlock()
	t.stage, t.done, t.total = stage, done, total
}

// State reports whether the task is running, and the error of its last run.
func (t *Task) State() (running bool, err error) {
	t.Mu.Lock()
	defer t.Mu.Unlock()
	return t.running, t.err
}

// View returns the task's progress in the language of w.
func (t *Task) View(w Localizer) TaskView {
	t.Mu.Lock()
	defer t.Mu.Unlock()
	v := TaskView{Running: t.running, Ended: t.ended, Stage: t.stage.In(w.Lang), Percent: -1, Left: -1}
	if t.running || t.ended {
		v.Seconds = int(time.Since(t.began).Seconds())
	}
	if t.total > 0 && t.done >= 0 {
		v.Percent = int(min(100, 100*t.done/t.total))
	}
	if v.Percent > 4 && v.Seconds > 2 {
		v.Left = v.Seconds * (100 - v.Percent) / v.Percent
	}
	if t.err != nil {
		v.Failed = w.DetailedErrorMessage(t.err)
	}
	return v
}

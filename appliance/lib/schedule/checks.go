package schedule

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"tramxa/appliance/lib/check"
	"tramxa/appliance/lib/i18n"
	"tramxa/appliance/lib/runner"
)

// maxRun is the time after which a running job counts as hung. It blocks all other jobs.
const maxRun = 12 * time.Hour

// Checks returns a check for each job that has failed, hangs, was interrupted or is long overdue. A job
// that works has none: what it produces, such as a backup, has a check of its own.
func (s *Scheduler) Checks() (list check.List) {
	s.load()
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, j := range s.states {
		if c, ok := j.check(); ok {
			list = append(list, c)
		}
	}
	return list
}

// StoredChecks is like [Scheduler.Checks] for the scheduler that last ran in dir.
func StoredChecks(dir string) check.List {
	s := Scheduler{Dir: dir}
	runs := s.read()
	for _, name := range slices.Sorted(maps.Keys(runs)) {
		s.Jobs = append(s.Jobs, Job{Name: name, Title: runs[name].Title})
	}
	return s.Checks()
}

func (j *state) check() (_ check.Check, ok bool) {
	c := check.Check{Name: runner.CheckPrefix + j.Name, At: j.last.Began, Title: cmp.Or(j.Title, i18n.Sprintf("Việc định kỳ “%s”", "Recurring job %q", j.Name)),
		Remedy: i18n.Text{Vi: "Để máy bật, máy sẽ tự làm lại. Nếu mai vẫn còn, báo kỹ thuật viên.",
			En: "Leave the computer on; it tries again. If this remains tomorrow, call the technician."}}
	running := !j.started.IsZero()
	switch {
	case running && time.Since(j.started) > maxRun:
		c.Remedy = i18n.Text{Vi: "Khởi động lại máy và báo kỹ thuật viên.", En: "Restart the computer and call the technician."}
		return c.Failed(c.At, i18n.Text{Vi: "Chạy mãi chưa xong.", En: "The job does not finish."}), true
	case j.last.Error != "":
		c.Detail = i18n.Text{Vi: j.last.Error, En: j.last.Error}
		return c.Failed(c.At, i18n.Text{Vi: "Lần chạy gần nhất bị lỗi.", En: "The last run failed."}), true
	case j.interrupted:
		c.Text = i18n.Text{Vi: "Máy tắt khi đang làm dở.", En: "The last run was interrupted."}
		return c, true
	case j.idle > j.period()+day:
		c.Text = i18n.Text{Vi: "Quá hạn mà chưa chạy.", En: "The job is overdue."}
		return c, true
	}
	return c, false
}

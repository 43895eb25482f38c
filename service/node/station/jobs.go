package station

import "tramxa/appliance/lib/schedule"

// scheduler returns the scheduler of the station's periodic jobs.
func (n *Node) scheduler() *schedule.Scheduler {
	jobs := []schedule.Job{n.NightlyJob()}
	if c := n.Maintenance; c != nil {
		jobs = append(jobs, c.Backups.Jobs()...)
		jobs = append(jobs, c.sendBackupJob())
		jobs = append(jobs, c.pc.MeasureJob(func() (free, reserve uint64) { st := n.Status(); return st.Free, st.Reserve }))
	}
	if m, err := n.phones(); err == nil {
		jobs = append(jobs, m.AppCheckJob())
	}
	return &schedule.Scheduler{Dir: n.Dir, Now: n.Clock().Time, Log: n.log.For("schedule", n.Dir), Jobs: jobs, Busy: n.Tasks.Busy}
}

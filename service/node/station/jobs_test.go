package station

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"sync/atomic"
	"testing"
	"time"

	"tramxa/appliance"
	"tramxa/appliance/clock"
	"tramxa/appliance/lib/schedule"
	"tramxa/appliance/store/inventory"
	"tramxa/service/machine"
	"tramxa/service/node/pc"
	"tramxa/service/node/process/cliout"
	"tramxa/service/node/process/config"
)

// TestNightlyJobsOnOfficeHours runs a station that is off at night. Its check and its backup must
// run once each day, in that order, soon after the first start. The weekly check follows later.
func TestNightlyJobsOnOfficeHours(t *testing.T) {
	t.Parallel()
	ctx, dir := t.Context(), filepath.Join(t.TempDir(), "station")
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	_, err := config.InitStation(dir, config.Station{Key: dir + ".key", Listen: "127.0.0.1:0", Reserve: 1, Backup: []string{t.TempDir()}}, 8, 8, "23764")
	must(err)
	year, month, day := time.Now().In(clock.Country).Date()                          // the station is created by the real clock
	day += 7 - int(time.Date(year, month, day, 0, 0, 0, 0, clock.Country).Weekday()) // day 1 is a Monday
	var now atomic.Int64
	var got []string
	for _, start := range []struct{ day, hour int }{{1, 8}, {1, 13}, {2, 8}} {
		now.Store(time.Date(year, month, day+start.day, start.hour, 0, 0, 0, clock.Country).Unix())
		read := func() time.Time { return time.Unix(now.Load(), 0).In(clock.Country) }
		log := cliout.NewLogger(nil, 0)
		n, err := Open(ctx, dir, log, func(o *appliance.Options) { o.Now, o.Ballast = read, -1 })
		must(err)
		note := func(what string) {
			got = append(got, fmt.Sprintf("day %d %s %s", start.day, read().Format("15:04"), what))
		}
		r := &Process{Dir: dir, Log: log}
		r.PC, err = pc.Open(dir, machine.Facts{}, log)
		must(err)
		n.Maintenance, err = NewMaintenance(r, n)
		must(err)
		s, end := n.scheduler(), read().Add(time.Hour)
		s.Jobs = slices.DeleteFunc(s.Jobs, func(j schedule.Job) bool { return j.Name == "machine" }) // it probes the real disk
		for _, j := range n.checkJobs() {
			i := slices.IndexFunc(s.Jobs, func(o schedule.Job) bool { return o.Name == j.Name })
			s.Jobs[i].Run = func(ctx context.Context) error {
				must(j.Run(ctx))
				note(j.Name)
				return nil
			}
		}
		s.Sleep = func(_ context.Context, d time.Duration) bool {
			if b, ok := n.Maintenance.Backups.Status().MostCompleteTarget(); ok && b.Made.Equal(read()) {
				note("backup")
			}
			now.Add(int64(d / time.Second))
			return read().Before(end)
		}
		must(errors.Join(s.Run(ctx), n.Close()))
	}
	want := []string{
		"day 1 08:05 check", "day 1 08:06 backup", "day 1 08:08 recount", "day 1 08:21 refold",
		"day 2 08:05 check", "day 2 08:06 backup", "day 2 08:08 recount",
	}
	if !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
	if inventory.KindOf(schedule.FileName) == nil {
		t.Errorf("got no kind for %s in the inventory, want one", schedule.FileName)
	}
}

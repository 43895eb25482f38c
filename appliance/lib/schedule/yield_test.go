package schedule

import (
	"slices"
	"testing"
	"time"
)

var weekly = Job{Name: "weekly", At: 2 * time.Hour, Weekly: true, Heavy: true}

func TestJobsYieldButGetDone(t *testing.T) {
	daily := Job{Name: "daily", At: 2 * time.Hour}
	for _, tt := range []struct {
		name  string
		job   Job
		days  []int         // of March 2027, which begins on a Monday
		on    time.Duration // from 08:00
		inUse time.Duration // likewise
		want  []string
	}{
		{"weekly", weekly, []int{1, 2, 5, 8, 9}, 8 * time.Hour, 0, []string{"01 08:20", "08 08:20"}},
		{"holiday", weekly, []int{1, 18, 19, 22}, 8 * time.Hour, 0, []string{"01 08:20", "18 08:20", "22 08:20"}},
		{"clock set back", weekly, []int{24, 2, 3}, 8 * time.Hour, 0, []string{"24 08:20", "02 08:20"}},
		{"user pauses", weekly, []int{1, 2}, 8 * time.Hour, time.Hour, []string{"01 09:00"}},
		{"user never pauses", weekly, []int{1, 2}, 8 * time.Hour, day, []string{"01 10:05"}},
		{"short days", weekly, []int{1, 2, 3, 4}, 54 * time.Minute, day, []string{"03 08:25"}},
		{"daily", daily, []int{1, 2}, 8 * time.Hour, day, []string{"01 08:15", "02 08:15"}},
	} {
		p := newPC()
		p.inUse = func() bool { return p.uptime < tt.inUse }
		var got []string
		for _, d := range tt.days {
			p.now = time.Date(2027, 3, d, 8, 0, 0, 0, vietnam)
			p.on(tt.on, p.logged(tt.job, &got, nil))
		}
		if !slices.Equal(got, tt.want) {
			t.Errorf("%s: got runs at %q, want %q", tt.name, got, tt.want)
		}
	}
}

// With a dead battery, the station's clock advances only while the computer is on.
func TestWeeklyJobWithDeadBattery(t *testing.T) {
	p := newPC()
	p.untrusted = true
	var got []string
	for range 15 {
		p.on(9*time.Hour, p.logged(weekly, &got, nil))
	}
	if len(got) < 3 || len(got) > 4 { // the weeks are estimated, and rather too short
		t.Errorf("got runs at %q in three working weeks, want 3 or 4", got)
	}
}

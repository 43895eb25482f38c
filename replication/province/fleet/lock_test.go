package fleet

import (
	"strings"
	"testing"
	"time"

	"tramxa/appliance/lib/check"
	"tramxa/replication/health"
)

func TestSilentStationWithLockNeedsLogin(t *testing.T) {
	heard := time.Date(2026, 3, 2, 9, 0, 0, 0, time.UTC)
	for name, want := range map[string]string{health.LockCheck: LockOn, "key": LockOff, health.More: ""} {
		for _, days := range []int{4, 30} {
			var s Station
			s.Station, s.LastContact, s.Health.At = 7, heard, heard
			s.Health.Checks = check.List{{Name: "write", Result: check.Good}, {Name: name, Result: check.Good}}
			s.assess(heard.AddDate(0, 0, days))
			if advice := s.Findings[0].Advice; s.Lock != want || strings.Contains(advice, "logs in") != (want == LockOn) {
				t.Errorf("check %s, %d days ago: got lock %q and advice %q, want lock %q", name, days, s.Lock, advice, want)
			}
		}
	}
}

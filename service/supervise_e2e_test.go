//go:build e2e

package service_test

import (
	"strings"
	"testing"
	"time"

	"tramxa/service"
)

func TestConfirmedProgramOnASlowDiskGetsMoreTime(t *testing.T) {
	t.Parallel()
	limits := quick
	limits.Start = 400 * time.Millisecond
	s := beginWith(t, &source{programs: []service.Program{program("slow", "v1", false)}}, limits)
	s.until(func(s *supervision) bool { return len(s.src.failed) > 0 && s.heard("STATUS=running v1") > 0 })
	s.finish()
	for i, f := range s.src.failed { // 400 ms, 800 ms, 1.6 s …
		if want := "no sign of progress for " + (limits.Start << min(i, 4)).String(); !strings.Contains(f, want) {
			t.Errorf("start %d: %s, not %s", i+1, f, want)
		}
	}
}

func TestFrozenProgramIsRestarted(t *testing.T) {
	t.Parallel()
	s := beginWith(t, &source{programs: []service.Program{program("freeze", "v1", false), program("good", "v1", false)}}, soonDead())
	s.until(failures(1))
	s.until(func(s *supervision) bool { return s.src.starts == 2 && s.heard("WATCHDOG=1") > 20 })
	s.finish()
	if !strings.Contains(s.src.failed[0], "no sign of life for 4s") {
		t.Errorf("reason: %q", s.src.failed)
	}
	if notes(t, s.dir, "stopped cleanly") != 1 {
		t.Error("the second one did not run")
	}
}

func TestUnhealthyProgramIsKilledWithReason(t *testing.T) {
	t.Parallel()
	s := runWith(t, soonDead(), failures(1), program("sick", "v1", false), program("good", "v1", false))
	if !strings.Contains(s.src.failed[0], "journal: disk full") {
		t.Errorf("reason: %q", s.src.failed)
	}
}

func TestHangingProbeIsNoticed(t *testing.T) {
	t.Parallel()
	s := runWith(t, soonDead(), failures(1), program("stuck probe", "v1", false), program("good", "v1", false))
	if !strings.Contains(s.src.failed[0], "journal: hangs for") {
		t.Errorf("reason: %q", s.src.failed)
	}
}

func TestProgramIgnoringStopIsKilled(t *testing.T) {
	t.Parallel()
	limits := quick
	limits.Stop = 2 * time.Second
	s := beginWith(t, &source{programs: []service.Program{program("deaf", "v1", false)}}, limits)
	s.until(func(s *supervision) bool { return s.heard("READY=1") == 1 })
	began := time.Now()
	s.finish()
	if took := time.Since(began); took < limits.Stop-200*time.Millisecond {
		t.Errorf("it was given %s, the limit is %s", took, limits.Stop)
	}
	if !strings.Contains(s.log.String(), "not stopped in time, killed") {
		t.Errorf("the log:\n%s", s.log.String())
	}
	if len(s.src.failed) != 0 {
		t.Errorf("a stop is no failure: %q", s.src.failed)
	}
}

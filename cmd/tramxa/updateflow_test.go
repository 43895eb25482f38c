//go:build e2e && linux

package main

import (
	"strings"
	"syscall"
	"testing"
	"time"
)

// TestUpdateFlow runs real binaries under the real launcher, confirming by command instead of
// waiting out the trial. A crashing release is rolled back. A good one stays, despite an
// antivirus and repeated power cuts.
func TestUpdateFlow(t *testing.T) {
	t.Parallel()
	r := buildReleases(t)
	s := install(t, r)
	s.start()
	c := s.runs(testTimeout, "one")
	s.write(c.Client, 5)
	s.apply(r.bundle(t, 2, r.bad(t, "crashes")))
	bad := s.waitForRollback("2.0.0")
	c = s.runs(testTimeout, "one")
	t.Logf("crash: the version before serves again %v after the first start of the bad one", time.Since(bad).Round(10*time.Millisecond))
	s.verifyWrites(c.Client)
	if st := s.slots(); st.Current.Version != "1.0.0" || len(st.Left) != 1 || st.Left[0].Version != "2.0.0" {
		t.Fatalf("%+v", st)
	}

	s.apply(r.bundle(t, 3, r.dir+"/two"))
	c = s.runs(testTimeout, "two")
	s.write(c.Client, 5)
	s.do("update", "confirm", "--base", string(s.base))
	s.antivirus()
	cuts := 3
	if long() {
		cuts = 30
	}
	s.repeatedPowerCuts(cuts)
}

// antivirus deletes and kills the running binary. The launcher must start the spare copy.
func (s *installed) antivirus() {
	s.t.Helper()
	c := s.runs(testTimeout, "two")
	s.quarantine(c.file)
	began := time.Now()
	noError(s.t, syscall.Kill(c.pid, syscall.SIGKILL))
	c = s.runs(testTimeout, "two")
	s.t.Logf("antivirus: the same version serves again after %v, from %s", time.Since(began).Round(10*time.Millisecond), strings.TrimPrefix(c.file, string(s.base)))
	s.verifyWrites(c.Client)
}

// repeatedPowerCuts cuts the power soon after each start while the clerks write. The confirmed
// version must stay.
func (s *installed) repeatedPowerCuts(cuts int) {
	s.t.Helper()
	for n := range cuts {
		if n%3 == 0 {
			time.Sleep(time.Duration(s.random.IntN(300)) * time.Millisecond) // maybe it does not even serve
		} else {
			c := s.runs(testTimeout, "two")
			done := make(chan struct{})
			go func() { s.clerks[1].work(c.Client); close(done) }()
			time.Sleep(time.Duration(s.random.IntN(400)) * time.Millisecond)
			s.powerCut()
			<-done
		}
		if s.launcher != nil {
			s.powerCut()
		}
		s.start()
	}
	c := s.runs(testTimeout, "two")
	s.verifyWrites(c.Client)
	if st := s.slots(); st.Trial != nil || st.Current.SHA256 != sumOf(s.t, s.releases.dir+"/two") {
		s.t.Fatalf("demoted: %+v", st)
	}
	s.t.Logf("%d power cuts, the confirmed version stays", cuts)
}

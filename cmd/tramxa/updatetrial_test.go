//go:build e2e && linux

package main

import (
	"strings"
	"testing"
	"time"

	"tramxa/service/update"
)

// longOnly skips tests that wait for the three-minute trial.
func longOnly(t *testing.T) {
	t.Helper()
	if !long() {
		t.Skip("skipped: takes minutes, TRAMXA_LONG=1 runs it")
	}
	t.Parallel()
}

// TestUpdateFromFileIsConfirmed applies a bundle file and checks that the new version passes
// its trial and keeps all writes.
//
//ci:updates
func TestUpdateFromFileIsConfirmed(t *testing.T) {
	longOnly(t)
	r := buildReleases(t)
	s := install(t, r)
	s.start()
	c := s.runs(testTimeout, "one")
	s.write(c.Client, 5)
	bundle := r.bundle(t, 2, r.dir+"/two")
	began := time.Now()
	s.apply(bundle)
	c = s.runs(testTimeout, "two")
	t.Logf("the new version serves %v after apply began", time.Since(began).Round(time.Millisecond))
	if st := s.slots(); st.Trial == nil || st.Trial.Version != "2.0.0" || st.Current.Version != "1.0.0" {
		t.Fatalf("%+v", st)
	}
	if page := s.page().get("/ky-thuat"); !strings.Contains(page, "2.0.0") || !strings.Contains(page, "Đang thử bản mới") {
		t.Errorf("the page says nothing of the trial:\n%s", page)
	}
	if took := s.confirmed("2.0.0", func() { s.write(c.Client, 1) }); took < 150*time.Second {
		t.Errorf("confirmed after %v, which proves too little", took)
	}
	s.verifyWrites(c.Client)
	if out := string(s.do("update", "status", "--base", string(s.base))); !strings.Contains(out, "runs: 2.0.0 (2)") || !strings.Contains(out, "before: 1.0.0 (1)") {
		t.Error(out)
	}
	if page := s.page().get("/ky-thuat"); !strings.Contains(page, "2.0.0") || strings.Contains(page, "Đang thử bản mới") {
		t.Errorf("the page still tells of a trial:\n%s", page)
	}
	s.powerCut()
	s.start()
	c = s.runs(testTimeout, "two")
	s.verifyWrites(c.Client)
}

// TestBadReleaseIsRolledBack checks, with the real timeouts, that a bad release is rolled back
// for the right reason after two starts or one long one. It only logs the downtime; package
// service checks the three-minute limit in simulated time.
//
//ci:updates
func TestBadReleaseIsRolledBack(t *testing.T) {
	longOnly(t)
	r := buildReleases(t)
	for behaviour, why := range map[string]string{
		"crashes": "exit status 2", "hangs": "no sign of progress for 1m0s before it was ready", "broken-page": "not healthy for 45s",
	} {
		bundle := r.bundle(t, 2, r.bad(t, behaviour))
		t.Run(behaviour, func(t *testing.T) {
			t.Parallel()
			s := install(t, r)
			s.start()
			s.write(s.runs(testTimeout, "one").Client, 5)
			s.apply(bundle)
			bad := s.waitForRollback("2.0.0")
			c := s.runs(trialTimeout, "one")
			took := s.waitForLog(testTimeout, `msg=ready version=1\.0\.0$`, 2).Sub(bad)
			t.Logf("%s: the version before serves again %v after the bad one's first start", behaviour, took.Round(10*time.Millisecond))
			s.verifyWrites(c.Client)
			st := s.slots()
			if st.Current.Version != "1.0.0" || len(st.Left) != 1 || len(st.Unacked) == 0 || st.Unacked[len(st.Unacked)-1].Outcome != update.OutcomeRolledBack {
				t.Fatalf("%+v", st)
			}
			if page := s.page().get("/ky-thuat"); !strings.Contains(page, st.Left[0].Reason.Vi) {
				t.Errorf("the page does not say why:\n%s", page)
			}
			if page := s.page().get("/ky-thuat"); !strings.Contains(page, `data-check="update" data-result="bad"`) {
				t.Errorf("got %s, want a bad check update", page)
			}
			if got := st.Left[0].Reason.En; !strings.Contains(got, why) {
				t.Errorf("left because %q, not because %q", got, why)
			}
		})
	}
}

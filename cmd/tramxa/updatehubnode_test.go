//go:build e2e && linux

package main

import (
	"math/rand/v2"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"tramxa/replication/hub"
	"tramxa/replication/replicationtest"
	"tramxa/service/installdir"
)

// TestHubNodeUpdates checks that a hub node rolls back a bad release and confirms a good one,
// and that it leads with its state intact each time.
//
//ci:updates
func TestHubNodeUpdates(t *testing.T) {
	longOnly(t)
	r := buildReleases(t)
	base := installdir.Base(filepath.Join(t.TempDir(), "tramxa"))
	noError(t, os.MkdirAll(string(base), 0o755))
	s := &installed{releases: r, base: base, hub: true, log: &lockedBuffer{},
		killing: &killing{t: t, dir: base.Hub(), program: filepath.Join(r.dir, "one"), random: rand.New(rand.NewPCG(20260701, 8))}}
	t.Cleanup(s.cleanUp)
	s.do("hub", "init", "--dir", s.dir, "--ca", filepath.Join(t.TempDir(), "authority.key"),
		"--peer", "n1="+replicationtest.FreeAddress(t)+","+replicationtest.FreeAddress(t), "--page", "127.0.0.1:0")
	s.start()
	s.leads(s.runs(testTimeout, "one"))
	s.apply(r.bundle(t, 2, r.bad(t, "crashes")))
	s.waitForRollback("2.0.0")
	s.leads(s.runs(testTimeout, "one"))

	s.apply(r.bundle(t, 3, filepath.Join(r.dir, "two")))
	s.leads(s.runs(testTimeout, "two"))
	s.confirmed("3.0.0", func() {})
	if out := string(s.do("update", "rollback", "--base", string(s.base))); !strings.Contains(out, "starts again now") {
		t.Error(out)
	}
	s.leads(s.runs(testTimeout, "one"))
}

// leads waits until the node leads.
func (s *installed) leads(c *serving) {
	s.t.Helper()
	var st hub.Status
	for end := time.Now().Add(testTimeout); time.Now().Before(end); time.Sleep(50 * time.Millisecond) {
		if c.Get(s.t.Context(), "/v1/status", nil, &st) == nil && st.State == "leader" && st.Error == "" {
			return
		}
	}
	s.t.Fatalf("does not lead: %+v", st)
}

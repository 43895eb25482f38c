//go:build e2e && linux

package main

import (
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"tramxa/replication/replicationtest"
	"tramxa/service/node/config"
)

// TestUpdateThroughDistrict updates an installed station that reaches only its district server.
// The offer, the release and the reports all pass through the district.
func TestUpdateThroughDistrict(t *testing.T) {
	longOnly(t)
	r := buildReleases(t)
	p := openProvince(t, r)
	bundle := r.bundle(t, 2, r.dir+"/two")
	s := install(t, r, "--hub", p.line.Addr().String(), "--hub-pin", p.pin)
	p.do("stations", "add", filepath.Join(s.dir, config.RegistrationFile))
	dir, key, address := t.TempDir(), filepath.Join(t.TempDir(), "kv.key"), replicationtest.FreeAddress(t)
	p.do("districts", "invite", "--name", "Khu vực Chư Sê", "--address", address, "--out", key)
	p.do("districts", "assign", "1", "1")
	if out, err := exec.Command(p.program, "district", "init", "--file", key, "--stations", address, "--listen", "127.0.0.1:0", "--dir", dir).CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	server, log := exec.Command(p.program, "district", "run", "--dir", dir), &lockedBuffer{}
	server.Stderr = log
	noError(t, server.Start())
	t.Cleanup(func() {
		_ = server.Process.Signal(os.Interrupt)
		if err := server.Wait(); err != nil || t.Failed() {
			t.Logf("the district server ended: %v\n%s", err, log.String())
		}
	})
	sync := func() bool {
		_, err := s.try("station", "sync", "--dir", s.dir)
		return err == nil
	}
	p.down.Store(true)
	s.do("station", "district", address, "--dir", s.dir)
	s.start()
	s.write(s.runs(testTimeout, "one").Client, 5)
	waitUntil(t, "a sync through the district", sync)

	p.do("release", "publish", bundle)
	p.do("release", "ring", "2", "3")
	waitUntil(t, "a sync with the offer", sync)
	s.take("2.0.0")
	c := s.runs(trialTimeout, "two")
	s.confirmed("2.0.0", func() {})
	waitUntil(t, "the report", func() bool {
		sync()
		u := p.board().Update
		return u != nil && u.Sequence == 2 && string(u.Outcome) == "confirmed"
	})
	s.verifyWrites(c.Client)
	if cached, _ := filepath.Glob(filepath.Join(dir, "releases", "*")); len(cached) != 1 || p.carried.Load() != 0 {
		t.Errorf("the district has %q, and %d bytes went directly to the station", cached, p.carried.Load())
	}
}

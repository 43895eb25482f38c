//go:build e2e && linux

package main

import (
	"os/exec"
	"path/filepath"
	"testing"
	"time"

	"tramxa/service/update"
)

// TestPowerCutsWhileUpdating cuts the power at random times while a release is installed and on
// trial. After each cut an intact, signed binary must run, with all acknowledged writes.
//
//ci:updates
func TestPowerCutsWhileUpdating(t *testing.T) {
	longOnly(t)
	r := buildReleases(t)
	s := install(t, r)
	bundle := r.bundle(t, 2, filepath.Join(r.dir, "two"))
	known := map[update.Hash]string{sumOf(t, filepath.Join(r.dir, "one")): "1.0.0", sumOf(t, filepath.Join(r.dir, "two")): "2.0.0"}
	seen := map[string]int{}
	s.start()
	s.write(s.until(testTimeout, anyone).Client, 5)
	for range 20 {
		c := s.until(testTimeout, anyone)
		sum, _, err := update.HashFile(c.file)
		noError(t, err)
		if known[sum] == "" {
			t.Fatalf("%s serves, which nobody signed", c.file)
		}
		st := s.slots()
		state := known[sum]
		if st.Trial != nil {
			state += " on trial"
		}
		seen[state]++
		s.verifyWrites(c.Client)
		done := make(chan struct{})
		go func() { s.clerks[2].work(c.Client); close(done) }()
		command := s.applying(bundle, st)
		time.Sleep(time.Duration(s.random.IntN(4000)) * time.Millisecond)
		s.powerCut()
		_ = command.Process.Kill()
		_ = command.Wait()
		<-done
		s.start()
	}
	t.Logf("served after the cuts: %v", seen)
	s.verifyWrites(s.until(testTimeout, anyone).Client)
}

// applying starts to install the release or, if it is installed, to roll it back for the next round.
func (s *installed) applying(bundle string, st update.Status) *exec.Cmd {
	s.t.Helper()
	words := []string{"update", "apply", "--from", bundle, "--again", "--base", string(s.base)}
	if st.Trial != nil && s.random.IntN(2) == 0 || st.Current.Version == "2.0.0" {
		words = []string{"update", "rollback", "--base", string(s.base)}
	}
	cmd := exec.Command(s.program, words...)
	noError(s.t, cmd.Start())
	return cmd
}

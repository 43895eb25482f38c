//go:build e2e

package machine_test

import (
	"testing"

	"tramxa/service/machine"
)

// TestLyingDiskIsFound uses a disk that ignores flushes. With the sequence number from the
// screen, every loss must be detected.
func TestLyingDiskIsFound(t *testing.T) {
	cut, alone, helped, inOrder := 0, 0, 0, 0
	for seed := range cuts() {
		r, found, promised := cutTest(t, seed, true, false)
		if !found || promised < 3 {
			continue
		}
		cut++
		if r.Verdict == machine.LosesWrites {
			alone++
		}
		if r.Verdict == machine.Durable && r.Acknowledged < promised {
			inOrder++
		}
		r, _, _ = cutTest(t, seed, true, true)
		if r.Verdict == machine.LosesWrites {
			helped++
		} else if r.Acknowledged < promised {
			t.Errorf("seed %d: %d of %d are there, verdict %s %v", seed, r.Acknowledged, promised, r.Verdict, r.Reasons)
		}
	}
	if cut < 50 || alone*10 < cut*5 || helped*10 < cut*6 {
		t.Errorf("%d cuts: %d found alone, %d with the number on the screen", cut, alone, helped)
	}
	t.Logf("%d power cuts on a lying disk: %d found by ledger and pattern alone, %d with the number seen on the screen; %d lost their newest writes in order", cut, alone, helped, inOrder)
}

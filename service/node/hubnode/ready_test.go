package hubnode

import (
	"testing"
	"time"

	"tramxa/replication/hub"
	"tramxa/replication/replicationtest"
)

func TestReadiness(t *testing.T) {
	w := replicationtest.New(t, replicationtest.Options{})
	for _, n := range w.Nodes {
		for end := time.Now().Add(replicationtest.Timeout); notReady(n.Hub()) != ""; time.Sleep(20 * time.Millisecond) {
			if time.Now().After(end) {
				t.Fatalf("%s: %s", n.ID, notReady(n.Hub()))
			}
		}
	}
	full := w.Follower()
	free, _, err := full.Hub().DiskSpace()
	if err != nil {
		t.Fatal(err)
	}
	w.Kill(full)
	full.SetOptions(func(o *hub.Options) { o.Reserve = free + free/2 })
	w.Start(full)
	if got := notReady(full.Hub()); got != diskFull {
		t.Errorf("got %q, want %q", got, diskFull)
	}

	leader := w.Leader()
	for _, n := range w.Nodes {
		if n != leader {
			w.Kill(n)
		}
	}
	// The leader's lease has not expired yet, unless the machine is very slow.
	if got := notReady(leader.Hub()); got != noQuorum {
		t.Errorf("got %q, want %q", got, noQuorum)
	}
}

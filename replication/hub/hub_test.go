package hub_test

import (
	"os"
	"testing"

	"tramxa/appliance/lib/testsize"
	"tramxa/replication/replicationtest"
)

// TestAckedMeansCommitted repeatedly kills and partitions nodes under load. Every node must end
// up with all acknowledged records and the same registers as the stations. The hub must recover
// by itself, both without the affected node and with it.
func TestAckedMeansCommitted(t *testing.T) {
	t.Parallel()
	rounds := testsize.Pick(1, 4)
	if os.Getenv("TRAMXA_LONG") == "1" {
		rounds = 100
	}
	// With this seed the first four faults cover every kind: leader killed, some node
	// partitioned, leader partitioned, all killed.
	w := replicationtest.New(t, replicationtest.Options{Stations: 4, Seed: 22})
	stop := w.StartLoad()
	w.WaitProgress(replicationtest.Timeout)
	for i := range rounds {
		before, _ := w.Oracle.Acknowledged()
		what := w.InjectFault()
		w.WaitRecovered(replicationtest.Timeout)
		during, _ := w.Oracle.Acknowledged()
		w.Heal()
		w.WaitProgress(replicationtest.Timeout)
		n, records := w.Oracle.Acknowledged()
		t.Logf("round %d: %s; %d batches acknowledged before, %d during, %d after; %d records in all", i+1, what, before, during-before, n-during, records)
	}
	stop()
	w.Check()
}

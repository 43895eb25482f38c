//go:build e2e

package replicationtest

import (
	"testing"
	"time"

	"tramxa/replication/hub"
)

// TestStationsOverRealLinks kills and partitions nodes while real spokes send. Every record
// must arrive once and in order, without intervention.
func TestStationsOverRealLinks(t *testing.T) {
	w := New(t, Options{Stations: 3, Seed: 6, Links: true,
		Timeouts: hub.Timeouts{Heartbeat: 2 * time.Second, Commit: 10 * time.Millisecond}})
	stop := w.StartLinkLoad()
	w.WaitProgress(Timeout)
	for i := range 3 {
		what := w.InjectFault()
		w.WaitRecovered(Timeout)
		w.Heal()
		w.WaitProgress(Timeout)
		n, records := w.Oracle.Acknowledged()
		t.Logf("round %d: %s; %d acknowledgements, %d records", i+1, what, n, records)
	}
	stop()
	w.Check()
	for _, s := range w.Stations {
		head, _ := s.Head(0)
		if acked := w.Oracle.acked[s.Origin.Station]; acked != head {
			t.Errorf("station %d: %d of %d records acknowledged", s.Origin.Station, acked, head)
		}
	}
}

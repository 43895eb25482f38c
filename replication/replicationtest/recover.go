package replicationtest

import "time"

// recoveryBatches is how many batches WaitRecovered waits for, so that the faulty node is
// behind when it returns.
const recoveryBatches = 20

// WaitRecovered waits, under load, until the hub has recovered from the last InjectFault: the
// other two nodes acknowledge batches, and a partitioned node has noticed that it has no
// leader. It fails the test after within. It returns at once if all nodes were killed.
func (w *Cluster) WaitRecovered(within time.Duration) {
	w.T.Helper()
	struck := w.fault.killed
	if struck == nil {
		struck = w.fault.cut
	}
	if struck == nil {
		return
	}
	from, state := -1, "no other node is the leader"
	for end := time.Now().Add(within); time.Now().Before(end); time.Sleep(20 * time.Millisecond) {
		acked, _ := w.Oracle.Acknowledged()
		if from < 0 && w.hasOtherLeader(struck) {
			from, state = acked, "the others have a leader"
		}
		// Each station may still get one acknowledgment from the old leader.
		if from >= 0 && acked > from+len(w.Stations)+recoveryBatches && (w.fault.cut == nil || hasNoLeader(w.fault.cut)) {
			return
		}
	}
	acked, _ := w.Oracle.Acknowledged()
	w.T.Fatalf("without %s the hub does not serve after %v: %s, %d batches acknowledged in all", struck.ID, within, state, acked)
}

func (w *Cluster) hasOtherLeader(struck *Node) bool {
	for _, n := range w.Nodes {
		if h := n.Hub(); n != struck && h != nil && h.IsLeader() {
			return true
		}
	}
	return false
}

func hasNoLeader(n *Node) bool {
	h := n.Hub()
	if h == nil {
		return false
	}
	_, led := h.Leader()
	return !led
}

// Depose partitions a node from the others until one of them is the leader. The node's links stay open.
func (w *Cluster) Depose(n *Node) {
	w.T.Helper()
	w.net.split(map[string]bool{n.ID: true})
	defer w.net.heal()
	for end := time.Now().Add(Timeout); !w.hasOtherLeader(n); time.Sleep(20 * time.Millisecond) {
		if time.Now().After(end) {
			w.T.Fatalf("no node other than %s became the leader", n.ID)
		}
	}
}

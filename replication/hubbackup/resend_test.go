//go:build e2e

package hubbackup_test

import (
	"bytes"
	"context"
	"os"
	"testing"
	"time"

	"tramxa/appliance/journal"
	"tramxa/replication/fsm"
	"tramxa/replication/hub"
	"tramxa/replication/hubbackup"
	"tramxa/replication/replicationtest"
)

// TestStationsResendToRestoredHub loses all three nodes some time after a backup and restores
// three new ones. The stations must resend on their own, until every node has all acknowledged
// records and the same registers as the stations.
func TestStationsResendToRestoredHub(t *testing.T) {
	w := replicationtest.New(t, replicationtest.Options{Stations: 3, Seed: 5, Links: true})
	stop := w.StartLinkLoad()
	acknowledged := func(n journal.Seq) (acked journal.Seq) {
		t.Helper()
		for _, acked = w.Oracle.Acknowledged(); acked < n; _, acked = w.Oracle.Acknowledged() {
			w.WaitProgress(replicationtest.Timeout)
		}
		return acked
	}
	bundle := &replicationtest.Bundle{Sequence: 4}
	bundle.Add("linux/amd64", []byte("a program"), [32]byte{})
	publish(w, bundle)
	acked := acknowledged(60)
	k := keysOf(t, w)
	o := hubbackup.CreateOptions{Hub: leading(w), Keys: k, Dest: t.TempDir(), WorkDir: t.TempDir(), Node: "node-1", Program: "test", Reserve: 1}
	for _, p := range w.Peers() {
		o.Peers = append(o.Peers, hubbackup.Peer(p))
	}
	c := take(t, o)
	if journal.Seq(c.Manifest.Records) < acked {
		t.Errorf("the leader's copy has %d records, %d were acknowledged before", c.Manifest.Records, acked)
	}
	acked = acknowledged(journal.Seq(c.Manifest.Records) + 30)
	if journal.Seq(c.Manifest.Records) >= acked {
		t.Fatalf("the copy has %d records, %d are acknowledged: this run proves nothing", c.Manifest.Records, acked)
	}
	t.Logf("the copy has %d records, %d are acknowledged when the servers are lost", c.Manifest.Records, acked)

	var planted []journal.Hash
	w.ReplaceAll(func(dir string, peers []hub.Peer) error {
		r, err := c.Restore(dir, peers, nil)
		if err == nil && r.OldHash != c.Manifest.StateHash() {
			t.Errorf("%s: the copy's state is %x", dir, r.OldHash)
		}
		planted = append(planted, r.NewHash)
		return err
	})
	if len(planted) != 3 || planted[0] != planted[1] || planted[1] != planted[2] {
		t.Errorf("the nodes begin with different states: %x", planted)
	}
	w.WaitProgress(replicationtest.Timeout)
	stop() // waits until all is acknowledged
	w.Check()

	lineage := c.Lineage(w.Peers())
	for _, n := range w.Nodes {
		err := n.Hub().View(func(v *fsm.View) error {
			is, err := v.Incarnation()
			if is != [8]byte(lineage) {
				t.Errorf("%s: incarnation %x, lineage %x", n.ID, is, lineage)
			}
			return err
		})
		if err != nil {
			t.Error(err)
		}
	}
	// Of its release it knows, and has no file until the bundle is published again.
	if list, err := leading(w).Releases.List(); err != nil || len(list) != 1 || list[0].Sequence != 4 || list[0].Parts != 1 || list[0].Held != 0 {
		t.Errorf("%+v, %v", list, err)
	}
	publish(w, bundle)
	for _, n := range w.Nodes {
		for end := time.Now().Add(replicationtest.Timeout); ; time.Sleep(20 * time.Millisecond) {
			if list, err := n.Hub().Releases.List(); err == nil && len(list) == 1 && list[0].Held == 1 {
				break
			}
			if time.Now().After(end) {
				t.Errorf("%s has no file of the release", n.ID)
				break
			}
		}
	}
	// The restored hub can be copied again, and restarted as any other.
	o.Hub, o.Node = leading(w), "node-4"
	take(t, o)
	w.Kill(w.Nodes[0])
	w.Kill(w.Nodes[1])
	o.Hub, o.Node = w.Nodes[2].Hub(), "node-6" // alone it cannot serve, and can be copied
	if c := take(t, o); journal.Seq(c.Manifest.Records) < acked {
		t.Errorf("the last node's copy has %d records", c.Manifest.Records)
	}
	w.Kill(w.Nodes[2])
	w.Check()
}

// TestNodeOfAnotherLineageIsRejected starts one of three restored nodes empty or from an older
// backup. It must neither disturb nor follow the others, and must join once it is restored
// correctly.
func TestNodeOfAnotherLineageIsRejected(t *testing.T) {
	t.Run("begun empty", func(t *testing.T) { stayOut(t, func(*hubbackup.Backup, string, []hub.Peer) error { return nil }) })
	if os.Getenv("TRAMXA_LONG") != "1" {
		return // the other case tests the same check
	}
	t.Run("older copy", func(t *testing.T) {
		stayOut(t, func(old *hubbackup.Backup, dir string, peers []hub.Peer) error {
			_, err := old.Restore(dir, peers, nil)
			return err
		})
	})
}

func stayOut(t *testing.T, wrong func(old *hubbackup.Backup, dir string, peers []hub.Peer) error) {
	w := replicationtest.New(t, replicationtest.Options{Stations: 1, Seed: 6})
	stop := w.StartLoad()
	w.WaitProgress(replicationtest.Timeout)
	k := keysOf(t, w)
	o := hubbackup.CreateOptions{Hub: leading(w), Keys: k, Dest: t.TempDir(), WorkDir: t.TempDir(), Node: "node-1", Program: "test", Reserve: 1}
	for _, p := range w.Peers() {
		o.Peers = append(o.Peers, hubbackup.Peer(p))
	}
	old := take(t, o)
	w.WaitProgress(replicationtest.Timeout)
	o.Hub = leading(w)
	c := take(t, o)
	stop()
	first := true
	w.ReplaceAll(func(dir string, peers []hub.Peer) error {
		if first {
			first = false
			return wrong(old, dir, peers)
		}
		_, err := c.Restore(dir, peers, nil)
		return err
	})
	// Two of three agree and serve; the first hears nothing from them.
	leader := leading(w)
	if leader == w.Nodes[0].Hub() {
		t.Fatal("the node from another copy leads the two others")
	}
	time.Sleep(3 * time.Second)
	if s := w.Nodes[0].Hub().Status(); s.Leader != "" || s.Applied >= leader.Status().Applied {
		t.Errorf("it hears them: %+v", s)
	}
	if leading(w) == w.Nodes[0].Hub() {
		t.Error("it leads them")
	}
	// Put right: the same copy as the others.
	w.Kill(w.Nodes[0])
	for _, name := range []string{"raft", "snapshots", "state", "LINEAGE", "releases"} {
		if err := os.RemoveAll(w.Nodes[0].Dir + "/" + name); err != nil {
			t.Fatal(err)
		}
	}
	if _, err := c.Restore(w.Nodes[0].Dir, w.Peers(), nil); err != nil {
		t.Fatal(err)
	}
	w.Heal()
	w.WaitConverged(replicationtest.Timeout)
}

func publish(w *replicationtest.Cluster, b *replicationtest.Bundle) {
	w.T.Helper()
	raw := b.Bytes()
	w.OnLeader(replicationtest.Timeout, func(ctx context.Context, h *hub.Hub) error {
		_, err := h.Releases.Publish(ctx, bytes.NewReader(raw), int64(len(raw)), "lan", false)
		return err
	})
}

// leading waits for a leader.
func leading(w *replicationtest.Cluster) (leader *hub.Hub) {
	w.T.Helper()
	w.OnLeader(replicationtest.Timeout, func(_ context.Context, h *hub.Hub) error {
		leader = h
		return nil
	})
	return leader
}

// keysOf returns backup keys for the test hub.
func keysOf(t *testing.T, w *replicationtest.Cluster) hubbackup.Keys {
	t.Helper()
	_, code := testKeys(t, nil)
	k, err := hubbackup.CheapKeys(w.Pin(), code, nil, newSeeded(3))
	if err != nil {
		t.Fatal(err)
	}
	return k
}

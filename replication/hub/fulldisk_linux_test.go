//go:build e2e

package hub_test

import (
	"context"
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"tramxa/appliance/journal"
	"tramxa/appliance/lib/diskspace"
	"tramxa/replication/fsm"
	"tramxa/replication/hub"
	"tramxa/replication/identity"
	"tramxa/replication/link"
	"tramxa/replication/replicationtest"
)

// TestFullDisk fills the disk of a running node. The node must refuse writes with a clear
// error, keep serving reads, and resume when space is freed. A restart meanwhile must report
// the cause.
func TestFullDisk(t *testing.T) {
	const mark = "TEST_IN_OWN_MOUNTS"
	if os.Getenv(mark) != "1" {
		if out, err := exec.Command("unshare", "-rm", "true").CombinedOutput(); err != nil {
			t.Skipf("skipped: no mounts of one's own here: %v %s", err, out)
		}
		cmd := exec.Command("unshare", "-rm", os.Args[0], "-test.run=^TestFullDisk$", "-test.v")
		cmd.Env = append(os.Environ(), mark+"=1")
		if out, err := cmd.CombinedOutput(); err != nil || !strings.Contains(string(out), "--- PASS: TestFullDisk") {
			t.Errorf("%v\n%s", err, out)
		}
		return
	}
	disk := t.TempDir()
	if err := syscall.Mount("tmpfs", disk, "tmpfs", 0, "size=200m"); err != nil {
		t.Fatal(err)
	}
	defer func() { _ = syscall.Unmount(disk, syscall.MNT_DETACH) }()
	ca, err := identity.CreateCA(filepath.Join(disk, "ca.key"))
	if err != nil {
		t.Fatal(err)
	}
	node, err := ca.CreateNode(disk, "node-1", time.Now())
	if err != nil {
		t.Fatal(err)
	}
	o := hub.Options{Dir: disk, Node: node, Bind: "127.0.0.1:0", Peers: []hub.Peer{{ID: "node-1", Raft: "127.0.0.1:1"}}, Bootstrap: true,
		Timeouts:   hub.Timeouts{Heartbeat: 200 * time.Millisecond, Commit: 5 * time.Millisecond},
		BlockCache: 4 << 20, IndexCache: 4 << 20, ValueLogFile: 8 << 20, LogSegment: 1 << 20, Reserve: 64 << 20, Ballast: 16 << 20}
	ctx, cancel := context.WithTimeout(t.Context(), 2*replicationtest.Timeout)
	defer cancel()
	open := func() *hub.Hub {
		t.Helper()
		h, err := hub.Open(o)
		if err == nil {
			_, err = h.WaitLeader(ctx)
		}
		if err != nil {
			t.Fatal(err)
		}
		return h
	}
	h := open()
	s := replicationtest.NewStation(1, 7)
	if err := errors.Join(s.AppendSynthetic(200), h.RegisterStation(ctx, s.Registration(), "")); err != nil {
		t.Fatal(err)
	}
	take := func(first journal.Seq) link.ResultKind {
		t.Helper()
		b, _, err := s.Batch(journal.LaneRegister, first, 50)
		if err != nil {
			t.Fatal(err)
		}
		v, err := h.Submit(ctx, b)
		if err != nil {
			t.Fatal(err)
		}
		return v.Kind
	}
	holds := func(want journal.Seq) {
		t.Helper()
		var st fsm.StationRow
		if err := h.View(func(v *fsm.View) (err error) { st, _, err = v.Station(1); return err }); err != nil || st.Lane[0].Seq != want {
			t.Fatalf("the hub holds %d records in place of %d: %v", st.Lane[0].Seq, want, err)
		}
	}
	if v := take(1); v != link.ResultAccepted {
		t.Fatal(v)
	}
	film := filepath.Join(disk, "film")
	fillUp(t, film)
	if v := take(51); v != link.ResultBusy {
		t.Errorf("on a full disk a batch is answered with %v", v)
	}
	if err := h.Execute(ctx, fsm.FenceStation{At: 1, Station: 1, Epoch: 1}); !errors.Is(err, diskspace.ErrFull) || errors.Is(err, hub.ErrUnknownOutcome) {
		t.Errorf("a command on a full disk: got %v, want ErrFull without retries", err)
	}
	if st := h.Status(); !strings.Contains(st.Disk, "nearly full") {
		t.Errorf("%+v", st)
	}
	holds(50)
	if err := os.Remove(film); err != nil {
		t.Fatal(err)
	}
	if v := take(51); v != link.ResultAccepted {
		t.Errorf("with room again: %v", v)
	}
	fillUp(t, film)
	if err := h.Close(); err != nil && !errors.Is(err, diskspace.ErrFull) {
		t.Fatal(err)
	}
	if _, err := hub.Open(o); !errors.Is(err, diskspace.ErrFull) {
		t.Fatalf("a start on a full disk: %v", err)
	}
}

func fillUp(t *testing.T, name string) {
	t.Helper()
	f, err := os.Create(name)
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	for b := make([]byte, 1<<20); len(b) > 0; {
		if _, err := f.Write(b); err != nil {
			b = b[:len(b)/2]
		}
	}
}

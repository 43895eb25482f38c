package hubbackup_test

import (
	"bytes"
	"context"
	"errors"
	"io/fs"
	"math/rand/v2"
	"os"
	"path/filepath"
	"syscall"
	"testing"

	"tramxa/appliance/lib/vfs"
	"tramxa/appliance/lib/vfs/crashfs"
	"tramxa/replication/fsm"
	"tramxa/replication/hub"
	"tramxa/replication/hubbackup"
)

// TestBackupsAreNumberedAndPruned also checks that incomplete backups are removed.
func TestBackupsAreNumberedAndPruned(t *testing.T) {
	f, _ := state(t, 12)
	k, code := testKeys(t, nil)
	o := options(t, f, k)
	o.Keep = 2
	for range 3 {
		take(t, o)
	}
	folder := filepath.Dir(hubbackup.PathOf(o.Dest, k.Pin, "n1", 1))
	if err := os.WriteFile(filepath.Join(folder, "copy-000009.tramhub.part"), []byte("cut off"), 0o600); err != nil {
		t.Fatal(err)
	}
	c := take(t, o)
	names, err := filepath.Glob(filepath.Join(folder, "*"))
	if err != nil || len(names) != 2 || filepath.Base(names[0]) != "copy-000003.tramhub" || filepath.Base(names[1]) != "copy-000004.tramhub" {
		t.Errorf("%v, %v", names, err)
	}
	if found, err := hubbackup.Find(o.Dest, 0); err != nil || found != c.Path() || c.Header.Number != 4 {
		t.Errorf("%s, %v", found, err)
	}
	if found, err := hubbackup.Find(folder, 3); err != nil || found != names[0] {
		t.Errorf("%s, %v", found, err)
	}
	if _, err := hubbackup.Find(o.Dest, 1); !errors.Is(err, hubbackup.ErrNoBackup) {
		t.Errorf("a copy that is gone: %v", err)
	}
	if h, err := hubbackup.Newest(o.Dest, k.Pin, "n1"); err != nil || h.Number != 4 {
		t.Errorf("%+v, %v", h, err)
	}
	if c, err = hubbackup.OpenWithCode(c.Path(), code); err != nil || c.CA != nil {
		t.Errorf("by code: %v", err)
	}
}

// TestDamagedBackupsAreDetected opens and restores corrupt, truncated and missing files.
func TestDamagedBackupsAreDetected(t *testing.T) {
	f, _ := state(t, 40)
	ca, _ := authority()
	k, _ := testKeys(t, ca)
	path := take(t, options(t, f, k)).Path()
	whole, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	bad := filepath.Join(t.TempDir(), "copy")
	try := func(what string, b []byte) {
		t.Helper()
		if err := os.WriteFile(bad, b, 0o600); err != nil {
			t.Fatal(err)
		}
		c, err := hubbackup.Open(bad, k)
		if err == nil {
			_, err = c.Restore(filepath.Join(t.TempDir(), "node"), newPeers, nil)
		}
		if !errors.Is(err, hubbackup.ErrDamaged) && !errors.Is(err, fsm.ErrSnapshot) {
			t.Errorf("%s: %v", what, err)
		}
	}
	rng := rand.New(rand.NewPCG(1, 2))
	for at := 0; at < len(whole); at += 1 + rng.IntN(len(whole)/40) {
		b := bytes.Clone(whole)
		b[at] ^= 1 << rng.IntN(8)
		try("flipped", b)
		try("cut", whole[:at])
	}
	try("longer", append(bytes.Clone(whole), 0))
	if _, err := hubbackup.Open(filepath.Join(t.TempDir(), "gone"), k); !errors.Is(err, fs.ErrNotExist) {
		t.Errorf("a file that is gone: %v", err)
	}
}

// TestVerifyReportsDamage damages the last of several chunks, which Open does not read.
func TestVerifyReportsDamage(t *testing.T) {
	f, _ := state(t, 1500)
	k, _ := testKeys(t, nil)
	path := take(t, options(t, f, k)).Path()
	b, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	b[len(b)-1] ^= 1
	if err := os.WriteFile(path, b, 0o600); err != nil {
		t.Fatal(err)
	}
	c, err := hubbackup.Open(path, k)
	if err != nil {
		t.Fatal(err)
	}
	if err := c.Verify(t.Context(), t.TempDir(), nil); !errors.Is(err, hubbackup.ErrDamaged) {
		t.Errorf("got %v, want ErrDamaged", err)
	}
}

var newPeers = []hub.Peer{{ID: "n4", Raft: "10.0.0.4:8491", Link: "hub.example:8492"}}

// unlimitedFS always reports free space, like a disk that fills up after the check.
type unlimitedFS struct{ vfs.FS }

func (unlimitedFS) Free(string) (uint64, error) { return 1 << 40, nil }

// TestFullDiskKeepsEarlierBackup covers a disk that fills up during the write and one that
// lacks the reserve.
func TestFullDiskKeepsEarlierBackup(t *testing.T) {
	f, _ := state(t, 40)
	k, _ := testKeys(t, nil)
	for name, c := range map[string]struct {
		quota   int64
		full    bool
		reserve uint64
		want    error
	}{
		"runs full":  {quota: 24 << 10, full: true, reserve: 1, want: syscall.ENOSPC},
		"stays free": {quota: 1 << 30, reserve: 1 << 40, want: hubbackup.ErrNoSpace},
	} {
		t.Run(name, func(t *testing.T) {
			o := options(t, f, k)
			disk := crashfs.New(crashfs.Options{Seed: 1, Quota: c.quota})
			o.FS, o.Dest = unlimitedFS{disk}, "/disk"
			first := take(t, o)
			if !c.full {
				o.FS, o.Reserve = disk, c.reserve
			}
			var err error
			for range 12 { // each takes more of the disk
				if _, err = hubbackup.Create(t.Context(), o); err != nil {
					break
				}
			}
			if !errors.Is(err, c.want) {
				t.Fatalf("%v", err)
			}
			c, err := hubbackup.OpenOn(disk, first.Path(), k)
			if err == nil {
				err = c.Verify(t.Context(), t.TempDir(), nil)
			}
			if err != nil {
				t.Errorf("the earlier copy: %v", err)
			}
			if all, err := hubbackup.NumbersOn(disk, o.Dest, k.Pin, "n1"); err != nil || len(all) == 0 || all[0] != 1 {
				t.Errorf("%v, %v", all, err)
			}
		})
	}
}

// TestVerifyStopsOnFullDisk checks that Verify cleans up and does not report the backup as damaged.
func TestVerifyStopsOnFullDisk(t *testing.T) {
	f, _ := state(t, 12)
	k, _ := testKeys(t, nil)
	c := take(t, options(t, f, k))
	work := t.TempDir()
	looks := 0
	err := c.VerifyOn(t.Context(), work, func(string) (uint64, error) {
		if looks++; looks == 1 {
			return 1 << 40, nil
		}
		return 255 << 20, nil
	})
	if !errors.Is(err, hubbackup.ErrNoSpace) || errors.Is(err, hubbackup.ErrDamaged) {
		t.Errorf("%v", err)
	}
	if left, err := filepath.Glob(filepath.Join(work, "*")); err != nil || len(left) > 0 {
		t.Errorf("%v, %v", left, err)
	}
}

// TestUnusableWorkDirIsNotDamage checks that Verify does not blame the backup for a fault of the node's own disk.
func TestUnusableWorkDirIsNotDamage(t *testing.T) {
	f, _ := state(t, 12)
	k, _ := testKeys(t, nil)
	c := take(t, options(t, f, k))
	work := t.TempDir()
	err := c.VerifyOn(t.Context(), work, func(string) (uint64, error) {
		return 1 << 40, os.WriteFile(filepath.Join(work, "proof"), nil, 0o600) // takes the place of the database
	})
	if err == nil || errors.Is(err, hubbackup.ErrDamaged) {
		t.Errorf("got %v, want an error other than ErrDamaged", err)
	}
	looks := 0
	err = c.VerifyOn(t.Context(), work, func(string) (uint64, error) {
		if looks++; looks > 1 {
			return 0, fs.ErrPermission
		}
		return 1 << 40, nil
	})
	if err == nil || errors.Is(err, hubbackup.ErrDamaged) {
		t.Errorf("unknown free space: got %v, want an error other than ErrDamaged", err)
	}
	if err := c.Verify(t.Context(), work, nil); err != nil {
		t.Errorf("the next Verify: got %v, want no error", err)
	}
}

// TestPowerCutKeepsEarlierBackups cuts the power at every write. Complete backups must stay
// intact, and the next backup must succeed.
func TestPowerCutKeepsEarlierBackups(t *testing.T) {
	f, _ := state(t, 12)
	k, _ := testKeys(t, nil)
	o := options(t, f, k)
	o.Dest = "/disk"
	// First count the file system calls of one backup.
	disk := crashfs.New(crashfs.Options{Seed: 1})
	o.FS = disk
	take(t, o)
	before := disk.ModifyingCalls()
	take(t, o)
	calls := disk.ModifyingCalls() - before
	cuts := 0
	for at := 1; at <= calls; at++ {
		disk := crashfs.New(crashfs.Options{Seed: uint64(at)})
		o.FS = disk
		take(t, o)
		disk.CutPowerAt(at)
		if _, err := hubbackup.Create(t.Context(), o); err == nil {
			t.Fatalf("cut %d of %d did not happen", at, calls)
		}
		disk.Crash(rand.New(rand.NewPCG(uint64(at), 3)))
		cuts++
		all, err := hubbackup.NumbersOn(disk, o.Dest, k.Pin, "n1")
		if err != nil || len(all) == 0 || all[0] != 1 {
			t.Fatalf("cut %d: %v, %v", at, all, err)
		}
		for _, n := range all {
			c, err := hubbackup.OpenOn(disk, hubbackup.PathOf(o.Dest, k.Pin, "n1", n), k)
			if err == nil {
				err = c.Verify(t.Context(), t.TempDir(), nil)
			}
			if err != nil {
				t.Errorf("cut %d: copy %d: %v", at, n, err)
			}
		}
		take(t, o)
	}
	t.Logf("%d cuts", cuts)
}

// watched is a Source that runs a hook after each view.
type watched struct {
	hubbackup.Source
	after func() error
}

func (w watched) View(fn func(*fsm.View) error) error {
	return errors.Join(w.Source.View(fn), w.after())
}

func TestDamagedStateIsNotBackedUp(t *testing.T) {
	f, _ := state(t, 12)
	k, _ := testKeys(t, nil)
	o := options(t, watched{f, func() error { return fsm.ErrDamaged }}, k)
	if _, err := hubbackup.Create(t.Context(), o); !errors.Is(err, fsm.ErrDamaged) {
		t.Fatal(err)
	}
	if _, err := hubbackup.Find(o.Dest, 0); !errors.Is(err, hubbackup.ErrNoBackup) {
		t.Error(err)
	}
}

func TestCanceledBackupLeavesNoFile(t *testing.T) {
	f, _ := state(t, 12)
	k, _ := testKeys(t, nil)
	ctx, cancel := context.WithCancel(t.Context())
	o := options(t, watched{f, func() error { cancel(); return nil }}, k)
	for range 2 { // canceled during the backup, and before it
		if _, err := hubbackup.Create(ctx, o); !errors.Is(err, context.Canceled) {
			t.Fatal(err)
		}
		if _, err := hubbackup.Find(o.Dest, 0); !errors.Is(err, hubbackup.ErrNoBackup) {
			t.Error(err)
		}
	}
	if left, err := filepath.Glob(filepath.Join(o.Dest, "*", "*")); err != nil || len(left) > 0 {
		t.Errorf("%v, %v", left, err)
	}
	if left, err := filepath.Glob(filepath.Join(o.WorkDir, "*")); err != nil || len(left) > 0 {
		t.Errorf("%v, %v", left, err)
	}
}

func TestRestoreRejectsExistingNode(t *testing.T) {
	f, _ := state(t, 12)
	k, _ := testKeys(t, nil)
	c := take(t, options(t, f, k))
	dir := filepath.Join(t.TempDir(), "node")
	r, err := c.Restore(dir, newPeers, nil)
	if err != nil {
		t.Fatal(err)
	}
	if r.OldHash != c.Manifest.StateHash() || r.NewHash == r.OldHash {
		t.Errorf("read %x, written %x, stated %s", r.OldHash, r.NewHash, c.Manifest.State)
	}
	if _, err := c.Restore(dir, newPeers, nil); !errors.Is(err, hub.ErrNodeExists) {
		t.Errorf("over a node: %v", err)
	}
}

// TestLineage checks that the lineage depends on the backup and the peers, but not on their order.
func TestLineage(t *testing.T) {
	f, _ := state(t, 12)
	k, _ := testKeys(t, nil)
	o := options(t, f, k)
	a, b := take(t, o), take(t, o)
	two := []hub.Peer{{ID: "n5", Raft: "x:1"}, {ID: "n4", Raft: "y:1"}}
	turned := []hub.Peer{two[1], two[0]}
	if a.Lineage(two) != a.Lineage(turned) {
		t.Error("the order of the peers counts")
	}
	if a.Lineage(two) == b.Lineage(two) || a.Lineage(two) == a.Lineage(two[:1]) {
		t.Error("two hubs have one lineage")
	}
}

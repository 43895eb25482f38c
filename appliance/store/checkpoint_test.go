package store_test

import (
	"context"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"

	"tramxa/appliance/journal"
	"tramxa/appliance/lib/vfs"
	"tramxa/appliance/lib/vfs/crashfs"
	"tramxa/appliance/store"
)

// paused is a file system that pauses before a checkpoint is renamed into place.
type paused struct {
	vfs.FS
	meanwhile func() // nil: it does not stop
}

func (p *paused) Rename(from, to string) error {
	if do := p.meanwhile; do != nil && strings.HasSuffix(to, ".txc") {
		p.meanwhile = nil
		do()
	}
	return p.FS.Rename(from, to)
}

// TestConcurrentReaderDoesNotDisturbCheckpoint verifies a station while it writes a checkpoint,
// which must still succeed.
func TestConcurrentReaderDoesNotDisturbCheckpoint(t *testing.T) {
	o := onDisk(t)
	disk := &paused{FS: vfs.OS}
	o.FS = disk
	s := open(t, o)
	mustSave(t, s, 1, 1, 20)
	looked := false
	disk.meanwhile = func() {
		looked = true
		beside := o
		beside.FS = vfs.OS
		if r, err := store.VerifyLane(context.Background(), beside, journal.LaneRegister, nil); err != nil {
			t.Errorf("beside: %+v, %v", r, err)
		}
	}
	if err := s.Checkpoint(context.Background()); err != nil || !looked {
		t.Errorf("checkpoint: %v, somebody looked: %v", err, looked)
	}
	if left, _ := filepath.Glob(filepath.Join(o.Dir, "checkpoints", "*")); len(left) != 1 || filepath.Ext(left[0]) != ".txc" {
		t.Errorf("checkpoints: %v", left)
	}
}

// TestCheckpointTempFilesAreRemoved checks that the next start and the next checkpoint both
// remove them.
func TestCheckpointTempFilesAreRemoved(t *testing.T) {
	o := onDisk(t)
	s := open(t, o)
	mustSave(t, s, 1, 1, 5)
	closeStore(t, s)
	left := filepath.Join(o.Dir, "checkpoints", "0000000000000099.txc"+vfs.TempSuffix)
	gone := func(when string) {
		t.Helper()
		if names, err := filepath.Glob(left); err != nil || len(names) > 0 {
			t.Errorf("%s it is still there: %v", when, err)
		}
	}
	if err := os.WriteFile(left, []byte("half"), 0o600); err != nil {
		t.Fatal(err)
	}
	s = open(t, o)
	gone("after a start")
	if err := os.WriteFile(left, []byte("half"), 0o600); err != nil {
		t.Fatal(err)
	}
	mustSave(t, s, 1, 6, 7)
	if err := s.Checkpoint(context.Background()); err != nil {
		t.Fatal(err)
	}
	gone("after a checkpoint")
}

// scanned simulates a Windows virus scanner: files whose name contains held cannot be renamed
// or removed.
type scanned struct {
	*crashfs.FS
	held string // "" none
}

func (d *scanned) holds(name string) bool { return d.held != "" && strings.Contains(name, d.held) }

func (d *scanned) Rename(from, to string) error {
	if d.holds(from) {
		return &fs.PathError{Op: "rename", Path: from, Err: fs.ErrPermission}
	}
	return d.FS.Rename(from, to)
}

func (d *scanned) Remove(name string) error {
	if d.holds(name) {
		return &fs.PathError{Op: "remove", Path: name, Err: fs.ErrPermission}
	}
	return d.FS.Remove(name)
}

// unfinished returns the temporary checkpoint files and their total size.
func (d *scanned) unfinished(t *testing.T) (names []string, size int64) {
	t.Helper()
	for _, name := range d.Files() {
		if strings.HasSuffix(name, ".txc"+vfs.TempSuffix) {
			n, err := d.Stat(name)
			if err != nil {
				t.Fatal(err)
			}
			names, size = append(names, name), size+n
		}
	}
	return names, size
}

// TestCheckpointIgnoresUndeletableTempFile checks that such a file fails neither a checkpoint
// nor Close, and is removed later.
func TestCheckpointIgnoresUndeletableTempFile(t *testing.T) {
	o, disk := onCrashFS(t)
	d := &scanned{FS: disk}
	o.FS = d
	s := open(t, o)
	mustSave(t, s, 1, 1, 5)
	left := "/station/checkpoints/0000000000000099.txc" + vfs.TempSuffix
	if err := disk.MkdirAll("/station/checkpoints", 0o700); err != nil {
		t.Fatal(err)
	}
	if err := vfs.WriteFileAtomic(disk, left, []byte("half"), 0o600); err != nil {
		t.Fatal(err)
	}
	d.held = filepath.Base(left)
	if err := s.Checkpoint(context.Background()); err != nil {
		t.Errorf("checkpoint: %v", err)
	}
	mustSave(t, s, 1, 6, 7)
	if err := s.Close(); err != nil {
		t.Errorf("close: %v", err)
	}
	s = open(t, o)
	if st := s.Status(); !st.View.Trusted {
		t.Errorf("after the stop: %+v", st.View)
	}
	if names, _ := d.unfinished(t); !slices.Equal(names, []string{left}) {
		t.Fatalf("left are %v", names)
	}
	d.held = ""
	mustSave(t, s, 1, 8, 9)
	if err := s.Checkpoint(context.Background()); err != nil {
		t.Errorf("checkpoint: %v", err)
	}
	if names, _ := d.unfinished(t); len(names) > 0 {
		t.Errorf("still left are %v", names)
	}
}

func TestFailedCheckpointRenameLeavesNoFile(t *testing.T) {
	o, disk := onCrashFS(t)
	s := open(t, o)
	mustSave(t, s, 1, 1, 5)
	disk.FailAt(1, syscall.EIO, crashfs.OpRename)
	wantError(t, s.Checkpoint(context.Background()), syscall.EIO)
	if names, _ := (&scanned{FS: disk}).unfinished(t); len(names) > 0 {
		t.Errorf("left are %v", names)
	}
	if err := s.Checkpoint(context.Background()); err != nil {
		t.Errorf("the next: %v", err)
	}
	checkIntact(t, s, 1, 5)
}

// TestFailedCheckpointsDoNotFillTheDisk checks that a checkpoint removes earlier temporary
// files before it checks for disk space.
func TestFailedCheckpointsDoNotFillTheDisk(t *testing.T) {
	o, disk := onCrashFS(t)
	d := &scanned{FS: disk, held: ".txc" + vfs.TempSuffix}
	o.FS, o.Reserve = d, 1<<20
	s := open(t, o)
	const tries = 3
	for n := uint64(1); n <= tries; n++ {
		mustSave(t, s, 1, n, n)
		wantError(t, s.Checkpoint(context.Background()), fs.ErrPermission)
	}
	names, size := d.unfinished(t)
	if len(names) != tries {
		t.Fatalf("left are %v", names)
	}
	var used int64
	for _, name := range disk.Files() {
		n, err := disk.Stat(name)
		if err != nil {
			t.Fatal(err)
		}
		used += n
	}
	disk.SetQuota(used - size + int64(o.Reserve)) // the reserve is there without what is left
	wantError(t, s.Checkpoint(context.Background()), store.ErrFull)
	d.held = ""
	if err := s.Checkpoint(context.Background()); err != nil {
		t.Errorf("checkpoint: %v", err)
	}
	if names, _ := d.unfinished(t); len(names) > 0 {
		t.Errorf("still left are %v", names)
	}
	disk.SetQuota(0)
	checkIntact(t, s, 1, tries)
}

// pruned is a file system that lists a checkpoint which is gone by the time it is examined.
type pruned struct {
	vfs.FS
	armed atomic.Bool
}

func (p *pruned) Stat(name string) (int64, error) {
	if p.armed.Load() && strings.HasSuffix(name, ".txc") {
		return 0, fs.ErrNotExist
	}
	return p.FS.Stat(name)
}

func TestSizesIgnorePrunedCheckpoint(t *testing.T) {
	o := onDisk(t)
	disk := &pruned{FS: vfs.OS}
	o.FS = disk
	s := open(t, o)
	mustSave(t, s, 1, 1, 20)
	if err := s.Checkpoint(t.Context()); err != nil {
		t.Fatal(err)
	}
	disk.armed.Store(true)
	if _, err := s.VerifyFold(t.Context()); err != nil {
		t.Errorf("VerifyFold: got %v, want no error", err)
	}
	if size, err := s.BackupSize(); size == 0 || err != nil {
		t.Errorf("BackupSize: got %d, %v, want the journal's size", size, err)
	}
}

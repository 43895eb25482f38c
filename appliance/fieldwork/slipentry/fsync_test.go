package slipentry_test

import (
	"io/fs"
	"sync/atomic"
	"testing"

	"tramxa/appliance/fieldwork/slip"
	"tramxa/appliance/lib/vfs"
	"tramxa/appliance/population"
	"tramxa/appliance/synthetic/appliancetest"
)

// syncCounter counts the fsyncs of files and directories.
type syncCounter struct {
	vfs.FS
	syncs atomic.Int64
}

type countedFile struct {
	vfs.File
	disk *syncCounter
}

func (c *syncCounter) OpenFile(name string, flag int, perm fs.FileMode) (vfs.File, error) {
	f, err := c.FS.OpenFile(name, flag, perm)
	return countedFile{f, c}, err
}

func (c *syncCounter) SyncDir(dir string) error { c.syncs.Add(1); return c.FS.SyncDir(dir) }
func (f countedFile) Sync() error               { f.disk.syncs.Add(1); return f.File.Sync() }

// An approval syncs the slip, the journal and the slip again. Submitting the slip takes one more fsync.
func TestApproveUsesThreeFsyncs(t *testing.T) {
	o, disk := newOffice(t), &syncCounter{FS: vfs.OS}
	err := o.App.Close()
	if err != nil {
		t.Fatal(err)
	}
	o.Options.FS = disk
	o.Station = appliancetest.Open(t, o.Options)
	key := o.App.Store().Keys().Data.Bytes
	o.desk.View, o.desk.Registrar = o.App.View, o.App.Registrar()
	if o.desk.Slips, err = slip.Open(slip.Options{Dir: o.Options.Dir, Key: key[:], FS: disk, Ledger: o.App.Store().Inventory()}); err != nil {
		t.Fatal(err)
	}
	// The first save after a start also creates a segment and syncs the witness.
	o.MustRecord(1, population.UserCreated{Login: "blin", Name: "Siu Blin", Role: population.RoleCollaborator})
	o.arrivals(15)
	disk.syncs.Store(0)
	now, err := o.desk.Approve(t.Context(), 1, o.key, "")
	if got := disk.syncs.Load(); err != nil || now.State() != slip.Approved || got != 3 {
		t.Errorf("got %s with %d fsyncs, %v; want approved with 3", now.State(), got, err)
	}
}

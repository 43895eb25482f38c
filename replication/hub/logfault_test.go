package hub

import (
	"fmt"
	"sync/atomic"
	"syscall"
	"testing"

	"github.com/hashicorp/go-hclog"
	"github.com/hashicorp/raft"
	"github.com/hashicorp/raft-wal/types"
)

// faultyDisk fails the next writes or syncs of the log's files.
type faultyDisk struct {
	types.VFS
	writes, syncs atomic.Int32 // how many fail
}

func (d *faultyDisk) Create(dir, name string, size uint64) (types.WritableFile, error) {
	f, err := d.VFS.Create(dir, name, size)
	return faultyFile{f, d}, err
}

func (d *faultyDisk) OpenWriter(dir, name string) (types.WritableFile, error) {
	f, err := d.VFS.OpenWriter(dir, name)
	return faultyFile{f, d}, err
}

type faultyFile struct {
	types.WritableFile
	d *faultyDisk
}

func (f faultyFile) WriteAt(p []byte, at int64) (int, error) {
	if f.d.writes.Add(-1) >= 0 {
		n, _ := f.WritableFile.WriteAt(p[:len(p)/2], at) // torn
		return n, syscall.ENOSPC
	}
	return f.WritableFile.WriteAt(p, at)
}

func (f faultyFile) Sync() error {
	if f.d.syncs.Add(-1) >= 0 {
		return syscall.EIO
	}
	return f.WritableFile.Sync()
}

// TestLogRecoversFromFailedWrite checks that resent entries are stored without a restart, and
// are in order after one.
func TestLogRecoversFromFailedWrite(t *testing.T) {
	t.Parallel()
	const last = 600 // over several segments, so that closing one fails too
	for _, fault := range []string{"write", "sync"} {
		t.Run(fault, func(t *testing.T) {
			dir := t.TempDir()
			disk := &faultyDisk{VFS: logFS{}}
			s, err := openLogOn(disk, dir, 16<<10, hclog.NewNullLogger())
			if err != nil {
				t.Fatal(err)
			}
			failed := 0
			for from := 1; from <= last; from += 3 {
				var logs []*raft.Log
				for i := from; i < from+3; i++ {
					logs = append(logs, &raft.Log{Index: uint64(i), Term: 1, Data: fmt.Appendf(nil, "entry %d, with some more bytes to fill segments", i)})
				}
				if from%2 == 0 {
					disk.fail(fault)
				}
				if s.StoreLogs(logs) != nil {
					failed++
					if err := s.StoreLogs(logs[:1]); err != nil { // raft may send them otherwise divided
						t.Fatalf("entry %d again: %v", from, err)
					}
					if err := s.StoreLogs(logs[1:]); err != nil {
						t.Fatalf("entry %d again: %v", from+1, err)
					}
				}
			}
			if failed == 0 {
				t.Fatal("no write failed")
			}
			wantEntries(t, s, last)
			if err := s.Close(); err != nil {
				t.Fatal(err)
			}
			if s, err = openLog(dir, 16<<10, hclog.NewNullLogger()); err != nil {
				t.Fatal(err)
			}
			defer s.Close()
			wantEntries(t, s, last)
		})
	}
}

func (d *faultyDisk) fail(what string) {
	if what == "write" {
		d.writes.Store(1)
	} else {
		d.syncs.Store(1)
	}
}

func wantEntries(t *testing.T, s *raftStore, last uint64) {
	t.Helper()
	if got, err := s.LastIndex(); err != nil || got != last {
		t.Fatalf("log ends at %d in place of %d: %v", got, last, err)
	}
	for i := uint64(1); i <= last; i++ {
		var l raft.Log
		want := fmt.Sprintf("entry %d, with some more bytes to fill segments", i)
		if err := s.GetLog(i, &l); err != nil || l.Index != i || string(l.Data) != want {
			t.Fatalf("entry %d: %q of index %d, %v", i, l.Data, l.Index, err)
		}
	}
}

package hub

import (
	"bytes"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"testing"

	"github.com/hashicorp/go-hclog"
	"github.com/hashicorp/raft"
	wal "github.com/hashicorp/raft-wal"
	walfs "github.com/hashicorp/raft-wal/fs"
	"github.com/hashicorp/raft-wal/metadb"
	"github.com/hashicorp/raft-wal/segment"
	"github.com/hashicorp/raft-wal/types"
)

const testSegment = 4 << 10

// storeEntries stores, in one write, the entries that wantEntries expects.
func storeEntries(t *testing.T, s raft.LogStore, first, last uint64) {
	t.Helper()
	var logs []*raft.Log
	for i := first; i <= last; i++ {
		logs = append(logs, &raft.Log{Index: i, Term: 1, Data: fmt.Appendf(nil, "entry %d, with some more bytes to fill segments", i)})
	}
	noError(t, s.StoreLogs(logs))
}

func noError(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// extendLog opens the log in dir, which must end at entry last, adds 100 entries and checks
// them after a restart.
func extendLog(t *testing.T, dir string, last uint64) {
	t.Helper()
	s, err := openLog(dir, testSegment, hclog.NewNullLogger())
	noError(t, err)
	wantEntries(t, s, last)
	storeEntries(t, s, last+1, last+100)
	noError(t, s.Close())
	s, err = openLog(dir, testSegment, hclog.NewNullLogger())
	noError(t, err)
	wantEntries(t, s, last+100)
	noError(t, s.Close())
}

// frozenMeta drops the updates that would add a second segment, like a process that was killed.
type frozenMeta struct{ metadb.BoltMetaDB }

func (m *frozenMeta) CommitState(s types.PersistentState) error {
	if len(s.Segments) > 1 {
		return os.ErrClosed
	}
	return m.BoltMetaDB.CommitState(s)
}

func TestLogOpensAfterStopDuringRotation(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		name   string
		before uint64 // entries stored before the write that fills the segment
		torn   bool
		want   uint64
	}{
		{"complete write", 5, false, 100},
		{"torn write", 5, true, 5},
		{"torn first write", 0, true, 0},
	} {
		t.Run(c.name, func(t *testing.T) {
			dir := t.TempDir()
			noError(t, createMeta(dir))
			w, err := wal.Open(dir, wal.WithMetaStore(new(frozenMeta)), wal.WithSegmentFiler(segment.NewFiler(dir, logFS{})),
				wal.WithSegmentSize(testSegment), wal.WithLogger(hclog.NewNullLogger()))
			noError(t, err)
			storeEntries(t, w, 1, c.before)
			storeEntries(t, w, c.before+1, 100)
			noError(t, w.Close())
			if c.torn {
				name := filepath.Join(dir, segment.FileName(types.SegmentInfo{BaseIndex: 1}))
				b, err := os.ReadFile(name)
				noError(t, err)
				noError(t, os.WriteFile(name, bytes.Replace(b, []byte("entry 50"), make([]byte, 8), 1), 0o600))
			}
			extendLog(t, dir, c.want)
		})
	}
}

// TestLogFilesAreCompatible alternates between raft-wal's own file handling, which the released
// versions use, and this package's.
func TestLogFilesAreCompatible(t *testing.T) {
	if runtime.GOOS == "windows" {
		t.Skip("skipped: raft-wal's file handling fails on Windows")
	}
	t.Parallel()
	for _, first := range []uint64{0, 100} { // entries that this package writes first
		dir := t.TempDir()
		if first > 0 {
			s, err := openLog(dir, testSegment, hclog.NewNullLogger())
			noError(t, err)
			storeEntries(t, s, 1, first-1)
			storeEntries(t, s, first, first) // waits for the new segment
			noError(t, s.Close())
		}
		w, err := wal.Open(dir, wal.WithSegmentFiler(recoveringFiler{segment.NewFiler(dir, walfs.New())}), wal.WithSegmentSize(testSegment))
		noError(t, err)
		for i := first + 1; i <= first+100; i += 10 {
			storeEntries(t, w, i, i+9)
		}
		noError(t, w.Close())
		extendLog(t, dir, first+100)
	}
}

func TestDamagedMetaIsLostLog(t *testing.T) {
	t.Parallel()
	for name, damage := range map[string]func(file string, size int64) error{
		"deleted":   func(file string, _ int64) error { return os.Remove(file) },
		"emptied":   func(file string, _ int64) error { return os.Truncate(file, 0) },
		"zeroed":    func(file string, size int64) error { return os.WriteFile(file, make([]byte, size), 0o600) },
		"truncated": func(file string, _ int64) error { return os.Truncate(file, 3*int64(os.Getpagesize())) },
	} {
		dir := t.TempDir()
		s, err := openLog(dir, testSegment, hclog.NewNullLogger())
		if err != nil {
			t.Fatal(err)
		}
		if err := errors.Join(s.StoreLog(&raft.Log{Index: 1, Term: 1}), s.Close()); err != nil {
			t.Fatal(err)
		}
		file := filepath.Join(dir, "wal-meta.db")
		info, err := os.Stat(file)
		if err == nil {
			err = damage(file, info.Size())
		}
		if err != nil {
			t.Fatal(err)
		}
		_, err = openLog(dir, testSegment, hclog.NewNullLogger())
		if segments, _ := filepath.Glob(filepath.Join(dir, "*.wal")); !errors.Is(err, ErrLogLost) || len(segments) != 1 {
			t.Errorf("%s: got %v and %d segments, want ErrLogLost and 1", name, err, len(segments))
		}
	}
}
